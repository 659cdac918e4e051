package io.quorate.spring.config;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.config.internal.reader.Origin;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.spring.QuorateProperties;
import io.quorate.spring.internal.ProcessLabels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** The imports of one application, and the snapshot that is in effect. */
final class ConfigImport {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigImport.class);

  /** How long optional imports wait for the servers. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

  final AskedKeys asked = new AskedKeys();
  private final ImportRules rules = new ImportRules();
  private final Loading loading;
  private final SpringApplication owner;
  private volatile Loading.@Nullable Result accepted;

  // ---- set during the start
  private boolean isEnabled;
  private String application = "";
  private String copyName = "";
  private List<Class<?>> checkPostProcessors = List.of();
  String namespace = "";

  /** The warning that no server has answered. Logging is not ready during the import. */
  @Nullable String outage;

  /** Null unless this start uses the candidate of a rollout. */
  @Nullable TrialStart trial;

  /** Gives a snapshot that has at least these roots. */
  private interface Reader {
    Snapshot read(Set<String> roots) throws InterruptedException;
  }

  /** Notes the environment before Spring Boot loads anything into it. */
  static final class Listener implements ApplicationListener<SpringApplicationEvent>, Ordered {
    private @Nullable ConfigImport imported;

    /** Comes right before the listener that runs the post-processors. */
    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE + 9;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
      if (event instanceof ApplicationEnvironmentPreparedEvent start) {
        imported = new ConfigImport(start);
      } else if (event instanceof ApplicationContextInitializedEvent initialized
          && imported != null) {
        imported.register(initialized.getApplicationContext());
      } else if (event instanceof ApplicationFailedEvent failed
          && imported != null
          && imported.trial != null
          && failed.getSpringApplication().equals(imported.owner)) {
        imported.trial.fail(failed.getException());
      }
    }
  }

  private ConfigImport(ApplicationEnvironmentPreparedEvent start) {
    MutablePropertySources sources = start.getEnvironment().getPropertySources();
    // Each refresh of Spring Cloud creates a bootstrap context, which would read unchecked values.
    // The application repeats the imports of that context.
    Function<Binder, Lookup> lookup =
        sources.contains("bootstrap") ? binder -> new Lookup(Snapshot.EMPTY, "", "") : this::lookup;
    sources.addFirst(new ImportSource(new ImportSource.Run(lookup, rules, false), asked));
    this.loading = new Loading(start, rules);
    this.owner = start.getSpringApplication();
  }

  static boolean isUsed(ConfigurableEnvironment environment) {
    return environment.getPropertySources().contains(ImportSource.NAME);
  }

  /** The first import reads the values of all imports, so that they are of one zxid. */
  private Lookup lookup(Binder loaded) {
    if (accepted == null) {
      accepted = readAtStart(loaded);
    }
    Lookup last = accepted().lookup();
    return new Lookup(last.snapshot, application, last.hint);
  }

  Loading.Result accepted() {
    return Objects.requireNonNull(accepted);
  }

  void accept(Loading.Result result) {
    accepted = result;
  }

  Optional<CopyFile> localCopy(QuorateClient client) {
    return CopyDirectory.of(client).map(directory -> directory.file(copyName));
  }

  /** Lets Spring Boot load values that this process is going to use. */
  Loading.Result load(Snapshot snapshot) {
    return loading.run(new Lookup(snapshot, application, hint()));
  }

  /** Lets Spring Boot load values without any effect. */
  Loading.Result check(Snapshot snapshot) {
    return loading.check(
        new Lookup(snapshot, application, hint()), accepted(), checkPostProcessors);
  }

  /** A document can name further imports and profiles, which need a larger snapshot. */
  private Loading.Result load(Reader reader, Set<String> first, String hint)
      throws InterruptedException {
    Set<String> roots = new HashSet<>(first);
    while (true) {
      Lookup lookup = new Lookup(reader.read(Set.copyOf(roots)), application, hint);
      Loading.Result result = loading.run(lookup);
      if (lookup.isComplete()) {
        return result;
      }
      roots.addAll(lookup.asked);
    }
  }

  private String hint() {
    return "Check the path, the namespace '%s' and the application name '%s'."
        .formatted(namespace, application);
  }

  private Loading.Result readAtStart(Binder loaded) {
    // The file of a profile can name the servers, and a post-processor can decrypt the login.
    Loading.Result local = loading.run(new Lookup(Snapshot.EMPTY, "", ""));
    if (local.lookup().asked.isEmpty()) {
      throw Objects.requireNonNull(local.failure());
    }
    boolean hasFiles =
        local.failure() == null
            || local.added().stream().anyMatch(OriginTrackedMapPropertySource.class::isInstance);
    Binder binder = hasFiles ? Binder.get(local.environment()) : loaded;
    // The test kit starts its server now, if these settings ask for one.
    binder
        .bind(
            "embedded-quorate-start",
            Bindable.<Consumer<Binder>>of(ResolvableType.forClass(Consumer.class)))
        .ifBound(kit -> kit.accept(binder));
    QuorateProperties properties =
        binder.bindOrCreate(
            "quorate",
            Bindable.of(QuorateProperties.class),
            new NoUnboundElementsBindHandler(
                BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
    isEnabled = properties.enabled();
    if (!isEnabled) {
      return local;
    }
    rules.enforce(properties.config().allowedImports());
    checkPostProcessors = properties.config().checkPostProcessors();
    application = binder.bind("spring.application.name", String.class).orElse("");
    copyName = "import of " + application + " " + local.lookup().asked;
    QuorateClientBuilder builder = properties.clientBuilder(application);
    if (!local.lookup().isRequired && properties.requestTimeout().compareTo(SHORT_WAIT) > 0) {
      builder.requestTimeout(SHORT_WAIT);
    }
    QuorateClient client = builder.build();
    try {
      namespace = client.namespace();
      String directory = properties.localCopy();
      if (directory != null && !directory.isEmpty()) {
        CopyDirectory.open(client, Path.of(directory));
      }
      return readOrFallBack(client, local.lookup().asked);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The import of the configuration was interrupted.", e);
    } finally {
      if (trial == null) {
        client.close();
      }
    }
  }

  private Loading.Result readOrFallBack(QuorateClient client, Set<String> first)
      throws InterruptedException {
    Optional<CopyFile> file = localCopy(client);
    Optional<CopyFile.Content> copy = Optional.empty();
    try {
      if (file.isPresent()) {
        CompletableFuture<Optional<CopyFile.Content>> answer =
            client.syncAsync().thenApply(done -> Optional.empty());
        copy = client.join(file.get().fallBack(answer, Optional::of));
      }
      if (copy.isEmpty()) {
        Origin copied =
            Snapshot.fromCopy(Set.of(), file.map(it -> it.peek().join()).orElse(Map.of()))
                .lastOrigin();
        Snapshots snapshots = new Snapshots(client);
        return withCandidate(client, load(roots -> snapshots.read(roots, copied), first, hint()));
      }
    } catch (UnavailableException | SessionLostException e) {
      copy = file.flatMap(CopyFile::read);
    }
    String warning =
        "No server answers, and %s. The client is %s."
            .formatted(
                copy.map(it -> "the local copy in use is " + it.age().toSeconds() + " s old")
                    .orElse("there is no local copy of the configuration"),
                client.describeConnection());
    outage = warning;
    Map<String, String> entries = copy.map(CopyFile.Content::entries).orElse(Map.of());
    return load(
        roots -> Snapshot.fromCopy(roots, entries),
        first,
        warning + " Check quorate.connect, or set quorate.local-copy.");
  }

  /** Returns the values of a rollout if its writer gives them to this start. */
  private Loading.Result withCandidate(QuorateClient client, Loading.Result stored)
      throws InterruptedException {
    ThisProcess.of(client).identify(application, ProcessLabels.of(stored.environment()));
    TrialStart claim = new TrialStart(client);
    if (!claim.claim(stored)) {
      return stored;
    }
    Loading.Result result = load(claim::read, stored.lookup().asked, hint());
    trial = claim;
    return result;
  }

  private void register(ConfigurableApplicationContext context) {
    ConfigurableEnvironment environment = context.getEnvironment();
    if (!isEnabled) {
      environment.getPropertySources().remove(ImportSource.NAME);
      return;
    }
    // Usually the same failure has already ended the start.
    RuntimeException failure = accepted().failure();
    if (failure != null) {
      throw failure;
    }

    watchPlaceholders(environment);
    context.getBeanFactory().registerSingleton("quorateImport", this);
    // Spring Cloud's own refresh then gets the accepted values, and never rejected ones.
    String key = "spring.cloud.refresh.additional-property-sources-to-retain";
    List<String> retained =
        new ArrayList<>(
            Binder.get(environment).bind(key, Bindable.listOf(String.class)).orElse(List.of()));
    retained.add(ImportSource.NAME);
    environment
        .getPropertySources()
        .addBefore(
            ImportSource.NAME,
            new MapPropertySource("quorate-refresh", Map.of(key, String.join(",", retained))));
    if (outage != null) {
      LOG.warn("{}", outage);
    }
    if (trial != null) {
      LOG.warn("This start tries the values of a rollout. It is not ready before it is healthy.");
    }
    LOG.info("Imported {} configuration znodes.", accepted().lookup().snapshot.values().size());
    warnOfOverrides(environment, any -> true);
  }

  /**
   * Finds the central keys without which the beans cannot start. It leaves out a key that another
   * property refers to, because a release can remove that reference too.
   */
  private void watchPlaceholders(ConfigurableEnvironment environment) {
    Set<ConfigurationPropertyName> keys = new HashSet<>();
    centralKeys().forEach(key -> keys.add(TrialEnvironment.nameOf(key)));
    Sources.of(environment).stream()
        .flatMap(Sources::references)
        .forEach(key -> keys.remove(TrialEnvironment.nameOf(key)));
    asked.watch(key -> keys.contains(TrialEnvironment.nameOf(key)));
  }

  private Stream<String> centralKeys() {
    return accepted().added().stream()
        .filter(ZnodeResource::isCentral)
        .flatMap(it -> Loading.keysOf(it).stream());
  }

  /** Warns of the central properties among these keys that have no effect. */
  void warnOfOverrides(ConfigurableEnvironment environment, Predicate<String> keys) {
    List<PropertySource<?>> added = accepted().added();
    List<String> central =
        centralKeys()
            .filter(keys)
            .filter(key -> !key.startsWith("spring.config."))
            .distinct()
            .toList();
    for (String key : central) {
      ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
      for (ConfigurationPropertySource each : ConfigurationPropertySources.get(environment)) {
        if (each.getUnderlyingSource() instanceof PropertySource<?> source
            // This lookup must not make the key known.
            && !source.getName().equals(ImportSource.NAME)
            && each.getConfigurationProperty(name) != null) {
          // The source of a post-processor usually has the same value, decrypted.
          boolean isDerived = added.contains(source) && !source.getName().startsWith("Config ");
          if (!isDerived && !ZnodeResource.isCentral(source)) {
            LOG.warn(
                "The central value of {} has no effect, because {} overrides it.",
                key,
                source.getName());
          }
          break;
        }
      }
    }
  }
}
