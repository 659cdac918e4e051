import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.TableDescriptor;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * The client of samples/bin/dev application hbase: {@code Rows create TABLE | count TABLE |
 * master}.
 */
public final class Rows {
  private static final byte[] FAMILY = Bytes.toBytes("f");

  public static void main(String[] args) throws IOException {
    try (Connection hbase = ConnectionFactory.createConnection()) {
      switch (args[0]) {
        case "create" -> create(hbase, TableName.valueOf(args[1]));
        case "count" -> System.out.println(count(hbase, TableName.valueOf(args[1])));
        case "master" -> System.out.println(hbase.getAdmin().getMaster().getPort());
        default -> throw new IllegalArgumentException("Unknown command " + args[0]);
      }
    }
  }

  /** Creates a table with four regions and 1000 rows. The value of each row is its key. */
  private static void create(Connection hbase, TableName name) throws IOException {
    TableDescriptor table =
        TableDescriptorBuilder.newBuilder(name)
            .setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY))
            .build();
    hbase.getAdmin().createTable(table, Bytes.toBytes(250), Bytes.toBytes(750), 4);
    List<Put> rows =
        IntStream.range(0, 1000)
            .mapToObj(Bytes::toBytes)
            .map(key -> new Put(key).addColumn(FAMILY, null, key))
            .toList();
    hbase.getTable(name).put(rows);
  }

  /** Counts the rows with the right value. */
  private static long count(Connection hbase, TableName name) throws IOException {
    return StreamSupport.stream(hbase.getTable(name).getScanner(FAMILY).spliterator(), false)
        .filter(row -> Bytes.equals(row.getRow(), row.value()))
        .count();
  }
}
