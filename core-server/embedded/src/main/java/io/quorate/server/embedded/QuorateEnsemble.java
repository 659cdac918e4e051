package io.quorate.server.embedded;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts an {@link EmbeddedEnsemble} for a JUnit 5 test class. Constructors, test methods and
 * lifecycle methods can have parameters of the types {@link EmbeddedEnsemble} and {@link
 * io.quorate.client.QuorateClient}.
 *
 * <pre>{@code
 * @QuorateEnsemble(servers = 3)
 * class InvoicesTest {
 *   @Test
 *   void invoices_surviveTheLeader(EmbeddedEnsemble ensemble, QuorateClient client) { ... }
 * }
 * }</pre>
 *
 * <p>Each test has its own client, which is closed after the test. The class path of the tests must
 * contain {@code junit-jupiter-api}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(QuorateEnsembleExtension.class)
public @interface QuorateEnsemble {
  /** {@return the number of voting servers, 1 to 9} */
  int servers() default 3;

  /** {@return the number of observers, 0 to 9} */
  int observers() default 0;

  /** {@return whether all ports require TLS} See {@link EmbeddedEnsemble.Builder#tls}. */
  boolean tls() default false;

  /** {@return how long an ensemble lives} */
  Scope scope() default Scope.CLASS;

  /** How long an ensemble lives. */
  enum Scope {
    /**
     * One ensemble for all tests of the class. This is fast, but a test sees the data of the others
     * and must restart the servers that it has stopped.
     */
    CLASS,
    /** A new ensemble for each test. */
    METHOD
  }
}
