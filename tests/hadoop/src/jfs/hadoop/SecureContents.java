package jfs.hadoop;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.Random;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.protocol.BlockChecksumOptions;
import org.apache.hadoop.hdfs.protocol.BlockChecksumType;
import org.apache.hadoop.hdfs.protocol.DatanodeInfo;
import org.apache.hadoop.hdfs.protocol.HdfsLocatedFileStatus;
import org.apache.hadoop.hdfs.protocol.LocatedBlock;
import org.apache.hadoop.hdfs.protocol.LocatedBlocks;
import org.apache.hadoop.hdfs.protocol.datatransfer.Sender;
import org.apache.hadoop.hdfs.protocol.proto.DataTransferProtos.BlockOpResponseProto;
import org.apache.hadoop.hdfs.security.token.block.BlockTokenIdentifier;
import org.apache.hadoop.security.token.Token;

/**
 * Writes and reads files in a cluster with Kerberos, for test_kerberos.py. Each argument is a value of
 * dfs.data.transfer.protection, or "none". With "+aes" after it, the client asks for that cipher. At
 * the end, it shows a data server several tokens without a login.
 */
public final class SecureContents {
  private static final int BLOCK_BYTES = 1 << 20;

  private SecureContents() {}

  public static void main(String[] arguments) throws Exception {
    Path path = null;
    for (String way : arguments) {
      Configuration conf = new HdfsConfiguration();
      if (way.endsWith("+aes")) {
        conf.set("dfs.encrypt.data.transfer.cipher.suites", "AES/CTR/NoPadding");
      }
      if (!way.startsWith("none")) conf.set("dfs.data.transfer.protection", way.split("\\+")[0]);
      path = new Path("/user/alice/contents-" + way);
      try (FileSystem fs = FileSystem.newInstance(conf)) {
        writeAndRead(fs, path);
      }
      System.out.println(way + " => the same bytes");
    }
    showTokens((DistributedFileSystem) FileSystem.get(new HdfsConfiguration()), path);
  }

  private static void writeAndRead(FileSystem fs, Path path) throws IOException {
    byte[] bytes = new byte[2 * BLOCK_BYTES + 1234];
    new Random(1).nextBytes(bytes);
    int first = BLOCK_BYTES + 700_001;
    // Two data servers write each block.
    try (FSDataOutputStream out = fs.create(path, true, 4096, (short) 2, BLOCK_BYTES)) {
      out.write(bytes, 0, first);
      out.hflush();
      compare(fs.open(path), Arrays.copyOf(bytes, first));
    }
    try (FSDataOutputStream out = fs.append(path)) {
      out.write(bytes, first, bytes.length - first);
    }
    compare(fs.open(path), bytes);
    compare(fs.open(fs.getPathHandle(fs.getFileStatus(path))), bytes);
    fs.getFileChecksum(path);
  }

  private static void compare(FSDataInputStream in, byte[] wanted) throws IOException {
    try (in) {
      if (!Arrays.equals(in.readAllBytes(), wanted)) throw new IOException("other bytes");
    }
  }

  private static void showTokens(DistributedFileSystem fs, Path path) throws IOException {
    LocatedBlocks blocks = fs.getClient().getLocatedBlocks(path.toString(), 0);
    LocatedBlock block = blocks.get(0);
    HdfsLocatedFileStatus listed =
        (HdfsLocatedFileStatus)
            fs.getClient().listPaths(path.toString(), new byte[0], true).getPartialListing()[0];
    Token<BlockTokenIdentifier> guessed = block.getBlockToken().copyToken();
    guessed.setPassword(new byte[32]);
    ask("its own token", block, block.getBlockToken());
    ask("no token", block, new Token<>());
    ask("a wrong password", block, guessed);
    ask("the token of another block", block, blocks.get(1).getBlockToken());
    ask("the token of a listing", block, listed.getLocatedBlocks().get(0).getBlockToken());
  }

  private static void ask(String name, LocatedBlock block, Token<BlockTokenIdentifier> token)
      throws IOException {
    DatanodeInfo server = block.getLocations()[0];
    try (Socket socket = new Socket(server.getIpAddr(), server.getXferPort())) {
      new Sender(new DataOutputStream(socket.getOutputStream()))
          .blockChecksum(block.getBlock(), token, new BlockChecksumOptions(BlockChecksumType.MD5CRC));
      BlockOpResponseProto answer = BlockOpResponseProto.parseDelimitedFrom(socket.getInputStream());
      System.out.println(name + " => " + answer.getStatus() + " " + answer.getMessage());
    }
  }
}
