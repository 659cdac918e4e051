package shop;

import io.quorate.Quorate;
import io.quorate.spring.Leadership;
import io.quorate.spring.config.Live;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The pages of the shop. Each instance shows the same, apart from its own state. */
@RestController
class Web {
  private static final String INVOICES =
      """
      SELECT customer, total, (SELECT sum(price) FROM charge c WHERE c.customer = i.customer) AS charged,
        (SELECT sum(points) FROM bonus b WHERE b.customer = i.customer) AS points
      FROM invoice i ORDER BY customer
      """;
  private static final String REPORTS =
      "SELECT author, revenue, total FROM report ORDER BY id DESC LIMIT 3";

  private final JdbcClient db;
  private final Billing billing;
  private final Live<Prices> prices;
  private final Quorate quorate;
  private final Neighbours neighbours;
  private final Leadership leadership;

  Web(
      JdbcClient db,
      Billing billing,
      Live<Prices> prices,
      Quorate quorate,
      Neighbours neighbours,
      Leadership leadership) {
    this.db = db;
    this.billing = billing;
    this.prices = prices;
    this.quorate = quorate;
    this.neighbours = neighbours;
    this.leadership = leadership;
  }

  record Overview(
      Map<String, Object> instances,
      Prices prices,
      List<Map<String, Object>> invoices,
      List<Map<String, Object>> reports) {}

  @GetMapping("/")
  Overview overview() {
    return new Overview(
        neighbours.states(),
        prices.get(),
        db.sql(INVOICES).query().listOfRows(),
        db.sql(REPORTS).query().listOfRows());
  }

  record State(long pid, boolean leader) {}

  @GetMapping("/state")
  State state() {
    return new State(ProcessHandle.current().pid(), leadership.term().isPresent());
  }

  @GetMapping("/any")
  String stateOfAny() {
    return neighbours.stateOfAny();
  }

  @PostMapping("/quotes/{listPrice}")
  String quote(@PathVariable int listPrice) {
    return "" + prices.get().of(listPrice);
  }

  @PutMapping("/orders/{id}")
  void order(@PathVariable String id, @RequestParam String customer, @RequestParam int price)
      throws InterruptedException {
    billing.charge(new Order(id, customer, price));
  }

  @PutMapping("/discount/{percent}")
  void discount(@PathVariable int percent) throws InterruptedException {
    quorate.configTree("/config/shop").update(Map.of("prices.discount", "" + percent));
  }
}
