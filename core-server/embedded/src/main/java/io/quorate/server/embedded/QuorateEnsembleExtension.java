package io.quorate.server.embedded;

import io.quorate.client.QuorateClient;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Implements {@link QuorateEnsemble}. An ensemble starts when a parameter needs it first, and is
 * kept in the store of the class or of the test.
 */
public final class QuorateEnsembleExtension
    implements ParameterResolver, AfterEachCallback, AfterAllCallback {
  private static final Namespace NAMESPACE = Namespace.create(QuorateEnsembleExtension.class);

  /** Called by JUnit. */
  public QuorateEnsembleExtension() {}

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == EmbeddedEnsemble.class || type == QuorateClient.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == EmbeddedEnsemble.class
        ? ensemble(context)
        : client(context);
  }

  /** Closes what was stored for this test. The ensemble of a class is in the store of the class. */
  @Override
  public void afterEach(ExtensionContext context) {
    Store store = context.getStore(NAMESPACE);
    QuorateClient client = store.remove(QuorateClient.class, QuorateClient.class);
    if (client != null) {
      client.close();
    }
    EmbeddedEnsemble ensemble = store.remove(EmbeddedEnsemble.class, EmbeddedEnsemble.class);
    if (ensemble != null) {
      ensemble.close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }

  private static EmbeddedEnsemble ensemble(ExtensionContext context) {
    ExtensionContext owner = annotated(context);
    QuorateEnsemble wanted = owner.getRequiredTestClass().getAnnotation(QuorateEnsemble.class);
    if (wanted.scope() == QuorateEnsemble.Scope.METHOD) {
      if (context.getTestMethod().isEmpty()) {
        throw new ParameterResolutionException(
            "with @QuorateEnsemble(scope = METHOD) an ensemble lives as long as a test: ask for it"
                + " in @BeforeEach or in the test, not in @BeforeAll or the constructor");
      }
      owner = context;
    }
    Store store = owner.getStore(NAMESPACE);
    EmbeddedEnsemble ensemble = store.get(EmbeddedEnsemble.class, EmbeddedEnsemble.class);
    if (ensemble == null) {
      ensemble =
          EmbeddedEnsemble.builder()
              .servers(wanted.servers())
              .observers(wanted.observers())
              .tls(wanted.tls())
              .start();
      store.put(EmbeddedEnsemble.class, ensemble);
    }
    return ensemble;
  }

  private static QuorateClient client(ExtensionContext context) {
    // A nested store shows what those around it hold: a client of @BeforeAll serves the tests, too.
    Store store = context.getStore(NAMESPACE);
    QuorateClient client = store.get(QuorateClient.class, QuorateClient.class);
    if (client == null) {
      client = ensemble(context).client(context.getDisplayName());
      store.put(QuorateClient.class, client);
    }
    return client;
  }

  /** Returns the context of the class with the annotation, which can be around a nested class. */
  private static ExtensionContext annotated(ExtensionContext context) {
    for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
      if (at.getTestMethod().isEmpty()
          && at.getTestClass()
              .filter(type -> type.isAnnotationPresent(QuorateEnsemble.class))
              .isPresent()) {
        return at;
      }
    }
    throw new ParameterResolutionException(
        "@QuorateEnsemble is missing on " + context.getDisplayName());
  }
}
