package shop;

import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.validation.annotation.Validated;

/**
 * Configuration: a new discount applies in all instances, and an invalid one in none.
 *
 * @param discount in percent
 */
@ConfigurationProperties("prices")
@Validated
record Prices(@Min(0) @Max(100) int discount) {
  int of(int listPrice) {
    return listPrice * (100 - discount) / 100;
  }
}
