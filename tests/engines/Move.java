import org.apache.hadoop.hdfs.rbfbalance.RouterFedBalance;
import org.apache.hadoop.tools.fedbalance.DistCpProcedure;

/** RouterFedBalance without YARN: it needs this switch to follow jobs that run in its own JVM. */
public class Move {
  public static void main(String[] arguments) {
    DistCpProcedure.enableForTest();
    RouterFedBalance.main(arguments);
  }
}
