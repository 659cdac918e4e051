package traffic;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.h2.tools.Server;

/** A database server that accepts the logins a and b. The property port has its port. */
public class Database {
  public static void main(String[] args) throws SQLException {
    try (Connection admin = DriverManager.getConnection("jdbc:h2:mem:ledger;DB_CLOSE_DELAY=-1");
        Statement statement = admin.createStatement()) {
      statement.execute("create user a password 'first'");
      statement.execute("create user b password 'second'");
    }
    Server.createTcpServer("-tcpPort", System.getProperty("port")).start();
  }
}
