package io.quorate.spring.config;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.config.StandardConfigDataLocationResolver;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Finds the values of an import {@code quorate:} in a snapshot. It never contacts a server.
 *
 * <p>It comes first, so that it also sees all other locations before their resolvers open them.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ImportResolver implements ConfigDataLocationResolver<Imported> {
  private static final String PREFIX = "quorate:";

  private final DeferredLogFactory logs;

  ImportResolver(DeferredLogFactory logs) {
    this.logs = logs;
  }

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    if (isCentral(context, location)) {
      return true;
    }
    ImportSource.Run run = ImportSource.Run.of(context.getBinder());
    if (run == null) {
      return false;
    }
    // A location without a parent comes from an argument or a default, before any central value.
    if (context.getParent() != null) {
      run.rules().require(location, context.getParent() instanceof Imported);
    }
    // A proposed value could name another server, to which such an import would send its login.
    return run.isCheck() && !ImportRules.isFile(location);
  }

  private static boolean isCentral(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    String value = location.getValue();
    return location.hasPrefix(PREFIX)
        || (context.getParent() instanceof Imported
            && !value.startsWith("/")
            && !value.contains(":"));
  }

  @Override
  public List<Imported> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return find(context, location, null);
  }

  @Override
  public List<Imported> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
    return find(context, location, profiles);
  }

  private List<Imported> find(
      ConfigDataLocationResolverContext context,
      ConfigDataLocation location,
      @Nullable Profiles profiles) {
    if (!isCentral(context, location)) {
      // The check keeps the properties that the application has from this location.
      return List.of(Imported.properties(location.getValue(), false, Map.of()));
    }
    List<Imported> all = new ArrayList<>();
    for (ConfigDataLocation part : location.split()) {
      String path = pathOf(context, part);
      Lookup lookup = Lookup.of(context.getBinder());
      Search search = new Search(context, lookup, profiles);
      boolean isDocument = path.lastIndexOf('.') > path.lastIndexOf('/');
      List<Imported> found = isDocument ? search.documentAndVariants(path) : search.layout(path);
      boolean isRequired = !location.isOptional() && !part.isOptional();
      lookup.isRequired |= isRequired;
      if (!lookup.isComplete()) {
        // The run goes on, to learn all paths that the next snapshot needs.
        all.add(Imported.properties(path, false, Map.of()));
      } else if (isRequired
          && profiles != null
          && found.stream().allMatch(it -> isDocument && it.isProfileSpecific)) {
        // Spring Boot's report of its own exception would leave out the hint.
        throw new Reasons.Invalid(
            "",
            "a required import has found no configuration",
            "The import %s found no configuration at %s. %s To start without it, import optional:%s"
                .formatted(part, path, lookup.hint, part));
      }
      found.stream().filter(it -> it.isProfileSpecific == (profiles != null)).forEach(all::add);
    }
    return all;
  }

  private static String pathOf(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    String path = location.getNonPrefixedValue(PREFIX);
    if (!location.hasPrefix(PREFIX)
        && !path.startsWith("/")
        && context.getParent() instanceof Imported parent) {
      return StringUtils.cleanPath(StringUtils.applyRelativePath(parent.path, path));
    }
    if (!path.isEmpty() && (!path.startsWith("/") || path.startsWith("//") || path.equals("/*"))) {
      throw new IllegalArgumentException(
          "Expected quorate:, quorate:/root, quorate:/folder/* or quorate:/document.yml, found '%s'. Set the servers with quorate.connect."
              .formatted(location));
    }
    return path.isEmpty() ? ConfigZnodes.DEFAULT_ROOT : path;
  }

  /** Lets Spring Boot's resolver for files work on the snapshot. */
  private final class Search extends DefaultResourceLoader {
    private final ConfigDataLocationResolverContext context;
    private final Lookup lookup;
    private final @Nullable Profiles profiles;
    private final StandardConfigDataLocationResolver files;

    Search(ConfigDataLocationResolverContext context, Lookup lookup, @Nullable Profiles profiles) {
      this.context = context;
      this.lookup = lookup;
      this.profiles = profiles;
      this.files = new StandardConfigDataLocationResolver(logs, new Binder(List.of()), this);
    }

    @Override
    public Resource getResource(String location) {
      String path = location.substring(location.indexOf('/'));
      if (!lookup.asked.contains(ZnodePath.parent(path))) {
        lookup.ask(path);
      }
      return lookup.resource(path);
    }

    List<Imported> documentAndVariants(String path) {
      List<Imported> found = new ArrayList<>(document(path, false));
      if (profiles != null) {
        files
            .resolveProfileSpecific(context, ConfigDataLocation.of(path), profiles)
            .forEach(it -> found.add(Imported.document(it, true)));
      }
      return found;
    }

    private List<Imported> document(String path, boolean isProfileSpecific) {
      return files.resolve(context, ConfigDataLocation.of(path)).stream()
          .filter(it -> it.getResource().exists())
          .map(it -> Imported.document(it, isProfileSpecific))
          .toList();
    }

    List<Imported> layout(String path) {
      String application =
          lookup.application.isEmpty()
              ? context.getBinder().bind("spring.application.name", String.class).orElse("")
              : lookup.application;
      // The empty profile selects only the values that apply to all profiles.
      ConfigLayout layout =
          new ConfigLayout(application, profiles == null ? List.of("") : profiles.getAccepted());
      if (path.endsWith("/*")) {
        String folder = ZnodePath.parent(path);
        String root = folder.substring(0, folder.lastIndexOf('/') + 1);
        lookup.ask(folder);
        return imported(root, layout.sourcesIn(ZnodePath.name(folder), lookup.keysBelow(root)));
      }
      String root = path.endsWith("/") ? path : path + "/";
      layout.children().forEach(child -> lookup.ask(root + child));
      Assert.state(
          !lookup.application.isEmpty() || !lookup.isComplete(),
          "The import quorate: needs the property spring.application.name. To read only the shared"
              + " values, set it to 'application'.");
      return imported(root, layout.sources(lookup.keysBelow(root)));
    }

    private List<Imported> imported(String root, List<ConfigLayout.Source> sources) {
      List<Imported> found = new ArrayList<>();
      // The single properties of a folder share one source, because a list cannot span several.
      Map<String, Map<String, ZnodeResource>> folders = new HashMap<>();
      for (ConfigLayout.Source source : new LinkedHashSet<>(sources)) {
        String path = root + source.key();
        boolean isProfileSpecific = !source.profile().isEmpty();
        String property = source.property();
        if (property == null) {
          found.addAll(document(path, isProfileSpecific));
          continue;
        }
        String folder = path.substring(0, path.length() - property.length());
        Map<String, ZnodeResource> properties =
            folders.computeIfAbsent(folder, it -> new LinkedHashMap<>());
        if (properties.isEmpty()) {
          found.add(Imported.properties(folder, isProfileSpecific, properties));
        }
        if (properties.put(property, lookup.resource(path)) != null) {
          throw new IllegalArgumentException(
              "Two znodes below %s give the property %s. Delete one of them."
                  .formatted(folder, property));
        }
      }
      return found;
    }
  }
}
