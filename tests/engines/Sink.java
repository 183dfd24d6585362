import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.*;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.*;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/** The job of test_flink.py: Sink ROOT LINES LINES_PER_SECOND. Restores its newest checkpoint. */
public final class Sink {
  public static void main(String[] arguments) throws Exception {
    String root = arguments[0];
    var conf = Configuration.fromMap(Map.of(
        "parallelism.default", "2",
        "rest.bind-address", "127.0.0.1",
        "execution.checkpointing.interval", "3s",
        "execution.checkpointing.dir", root + "/checkpoints",
        "execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION"));
    Path checkpoints = new Path(root, "checkpoints/*/chk-*/_metadata");
    var fs = checkpoints.getFileSystem(new org.apache.hadoop.conf.Configuration());
    Arrays.stream(fs.globStatus(checkpoints))
        .max(Comparator.comparing(FileStatus::getModificationTime))
        .ifPresent(file -> conf.setString("execution.state-recovery.path", "" + file.getPath()));

    var source = new DataGeneratorSource<>(
        number -> String.format("%0500d", number), Long.parseLong(arguments[1]),
        RateLimiterStrategy.perSecond(Integer.parseInt(arguments[2])), Types.STRING);
    // Files stay open across checkpoints, so a restore must recover their leases and truncate them.
    Duration never = Duration.ofDays(1);
    var out = new org.apache.flink.core.fs.Path(root, "out");
    var sink = FileSink.forRowFormat(out, new SimpleStringEncoder<String>())
        .withBucketAssigner(new BasePathBucketAssigner<>())
        .withRollingPolicy(DefaultRollingPolicy.builder()
            .withRolloverInterval(never).withInactivityInterval(never).build())
        .build();
    var job = StreamExecutionEnvironment.getExecutionEnvironment(conf);
    job.fromSource(source, WatermarkStrategy.noWatermarks(), "numbers").sinkTo(sink);
    job.execute();
  }
}
