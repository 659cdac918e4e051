import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.List;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeper.DigestType;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.conf.ClientConfiguration;

/**
 * The client of samples/bin/dev application bookkeeper: {@code Ledgers METADATA_URI
 * write|read|bookies LEDGER_ID}.
 */
public final class Ledgers {
  private static final byte[] PASSWORD = {};

  public static void main(String[] args) throws Exception {
    long id = Long.parseLong(args[2]);
    try (var client = new BookKeeper(new ClientConfiguration().setMetadataServiceUri(args[0]))) {
      switch (args[1]) {
        case "write" -> write(client, id);
        case "read" -> System.out.println(read(client, id));
        case "bookies" -> System.out.println(bookies(client, id));
        default -> throw new IllegalArgumentException("Unknown command " + args[1]);
      }
    }
  }

  /** Writes 1000 entries to two bookies. It leaves the ledger open, like a writer that crashed. */
  private static void write(BookKeeper client, long id) throws Exception {
    LedgerHandle ledger = client.createLedgerAdv(id, 2, 2, 2, DigestType.CRC32, PASSWORD, null);
    for (long entry = 0; entry < 1000; entry++) {
      ledger.addEntry(entry, ("entry " + entry).getBytes(UTF_8));
    }
  }

  /** Fences and closes the ledger if it is open, and counts the entries with the right content. */
  private static long read(BookKeeper client, long id) throws Exception {
    LedgerHandle ledger = client.openLedger(id, DigestType.CRC32, PASSWORD);
    return Collections.list(ledger.readEntries(0, ledger.getLastAddConfirmed())).stream()
        .filter(entry -> new String(entry.getEntry(), UTF_8).equals("entry " + entry.getEntryId()))
        .count();
  }

  private static List<String> bookies(BookKeeper client, long id) throws Exception {
    return client.getLedgerMetadata(id).get().getAllEnsembles().values().stream()
        .flatMap(List::stream)
        .map(Object::toString)
        .distinct()
        .sorted()
        .toList();
  }
}
