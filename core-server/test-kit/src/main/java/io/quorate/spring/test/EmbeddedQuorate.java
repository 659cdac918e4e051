package io.quorate.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Starts an ensemble for a {@code @SpringBootTest}, and connects the application to it.
 *
 * <pre>{@code
 * @SpringBootTest
 * @EmbeddedQuorate(znodes = "/config/shop/limits.max=5")
 * class BillingTest {
 *   @Autowired EmbeddedEnsemble ensemble;
 * }
 * }</pre>
 *
 * <p>The ensemble lives as long as the application context, so tests that share a cached context
 * also share its znodes. The application's settings for servers, TLS, login, local copy and drain
 * time are replaced.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface EmbeddedQuorate {
  /** {@return the number of servers, 1 to 9} */
  int servers() default 1;

  /** {@return whether the servers require TLS} The application gets a certificate. */
  boolean tls() default false;

  /**
   * {@return the znodes that exist before the application starts, each as {@code path=text}} The
   * paths are in the namespace of the application.
   */
  String[] znodes() default {};
}
