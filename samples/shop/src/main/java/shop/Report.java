package shop;

import io.quorate.spring.Fenced;
import io.quorate.spring.LeaderOnly;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Leader election: one instance reports the revenue every five seconds. */
@Component
public class Report {
  private final JdbcClient db;
  private final String author;

  Report(JdbcClient db, @Value("shop-${server.port}") String author) {
    this.db = db;
    this.author = author;
  }

  /** The transaction fails if another instance leads by now and has written a report. */
  @Scheduled(fixedDelay = 5000)
  @LeaderOnly
  @Fenced
  public void write() {
    int total = db.sql("SELECT coalesce(sum(price), 0) FROM charge").query(Integer.class).single();
    int reported =
        db.sql("SELECT coalesce(max(total), 0) FROM report").query(Integer.class).single();
    db.sql("INSERT INTO report (author, revenue, total) VALUES (?, ?, ?)")
        .params(author, total - reported, total)
        .update();
  }
}
