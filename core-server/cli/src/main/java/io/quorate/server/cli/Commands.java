package io.quorate.server.cli;

import io.quorate.server.cli.backup.BackupCommand;
import io.quorate.server.cli.backup.CheckCommand;
import io.quorate.server.cli.backup.RecoverCommand;
import io.quorate.server.cli.backup.RestoreCommand;
import io.quorate.server.cli.command.ClientOptions;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.demo.DemoCommand;
import io.quorate.server.cli.demo.EnsembleCommand;
import io.quorate.server.cli.members.MemberCommand;
import io.quorate.server.cli.members.StatusCommand;
import io.quorate.server.cli.members.UpgradeCommand;
import io.quorate.server.cli.recipe.BreakCommand;
import io.quorate.server.cli.recipe.ConfigCommand;
import io.quorate.server.cli.recipe.ElectCommand;
import io.quorate.server.cli.recipe.JobCommand;
import io.quorate.server.cli.recipe.LockCommand;
import io.quorate.server.cli.recipe.LocksCommand;
import io.quorate.server.cli.recipe.PartitionCommand;
import io.quorate.server.cli.recipe.QueueCommand;
import io.quorate.server.cli.recipe.RecallCommand;
import io.quorate.server.cli.recipe.RegisterCommand;
import io.quorate.server.cli.recipe.ServiceCommand;
import io.quorate.server.cli.recipe.WhoCommand;
import io.quorate.server.cli.security.CertificateCommand;
import io.quorate.server.cli.security.InitCommand;
import io.quorate.server.cli.security.TenantCommand;
import io.quorate.server.cli.security.UserCommand;
import io.quorate.server.cli.security.WhoamiCommand;
import io.quorate.server.cli.server.HandBackCommand;
import io.quorate.server.cli.server.ImportCommand;
import io.quorate.server.cli.server.ServerCommand;
import io.quorate.server.cli.znode.CreateCommand;
import io.quorate.server.cli.znode.DeleteCommand;
import io.quorate.server.cli.znode.GetAclCommand;
import io.quorate.server.cli.znode.GetCommand;
import io.quorate.server.cli.znode.ListCommand;
import io.quorate.server.cli.znode.SetAclCommand;
import io.quorate.server.cli.znode.SetCommand;
import io.quorate.server.cli.znode.StatCommand;
import io.quorate.server.cli.znode.SyncCommand;
import io.quorate.server.cli.znode.WatchCommand;
import io.quorate.server.config.Quantity;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** Lists the top-level commands, and builds their parser. */
final class Commands {
  /** The words that other tools use for the same meaning. The help does not show them. */
  private static final Map<String, List<String>> ALIASES =
      Map.of(
          "list",
          List.of("ls"),
          "delete",
          List.of("rm", "remove"),
          "remove",
          List.of("rm", "delete"),
          "set",
          List.of("put"),
          "quorate queue add",
          List.of("put"),
          "quorate queue retry",
          List.of("requeue"));

  private Commands() {}

  /** Returns all commands. Within each group of the help, the most useful one comes first. */
  private static Stream<Class<?>> all() {
    return Stream.of(
        LockCommand.class,
        LocksCommand.class,
        WhoCommand.class,
        RecallCommand.class,
        BreakCommand.class,
        ElectCommand.class,
        JobCommand.class,
        QueueCommand.class,
        ConfigCommand.class,
        RegisterCommand.class,
        ServiceCommand.class,
        PartitionCommand.class,
        ListCommand.class,
        GetCommand.class,
        SetCommand.class,
        CreateCommand.class,
        DeleteCommand.class,
        StatCommand.class,
        WatchCommand.class,
        SyncCommand.class,
        DemoCommand.class,
        EnsembleCommand.class,
        InitCommand.class,
        ServerCommand.class,
        StatusCommand.class,
        MemberCommand.class,
        UpgradeCommand.class,
        BackupCommand.class,
        RestoreCommand.class,
        RecoverCommand.class,
        CheckCommand.class,
        ImportCommand.class,
        HandBackCommand.class,
        WhoamiCommand.class,
        UserCommand.class,
        CertificateCommand.class,
        TenantCommand.class,
        GetAclCommand.class,
        SetAclCommand.class,
        CompletionCommand.class);
  }

  /** Returns the class of a command. The start of a server loads no other one. */
  private static Optional<Class<?>> named(String name) {
    return name.equals(nameOf(ServerCommand.class))
        ? Optional.of(ServerCommand.class)
        : all()
            .filter(
                type ->
                    nameOf(type).equals(name)
                        || ALIASES.getOrDefault(nameOf(type), List.of()).contains(name))
            .findFirst();
  }

  /**
   * Creates the parser. If the first argument names a command, the parser knows only that command,
   * because building all of them doubles the time of a tool.
   */
  static CommandLine parser(QuorateCommand quorate, String... args) {
    CommandLine root = new CommandLine(quorate);
    named(args.length == 0 ? "" : args[0])
        .ifPresentOrElse(type -> add(root, type), () -> all().forEach(type -> add(root, type)));
    if (args.length > 0) {
      addAliases(root); // a script for completion must not offer them
    }
    return root.registerConverter(Duration.class, Commands::duration);
  }

  /** Returns the traits of a top-level command. */
  static Traits traitsOf(CommandSpec command) {
    return command.userObject().getClass().getAnnotation(Traits.class);
  }

  private static String nameOf(Class<?> type) {
    return type.getAnnotation(Command.class).name();
  }

  private static void add(CommandLine root, Class<?> type) {
    QuorateCommand quorate = root.getCommand();
    CommandLine command;
    try {
      Constructor<?> only = type.getDeclaredConstructors()[0];
      command =
          new CommandLine(
              only.getParameterCount() == 0 ? only.newInstance() : only.newInstance(quorate));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot create the command " + type.getName(), e);
    }
    Traits traits = type.getAnnotation(Traits.class);
    // An option of the command replaces a shared one with its name.
    OptionSpec own = command.getCommandSpec().findOption("--timeout");
    if (own != null) {
      command.getCommandSpec().remove(own);
    }
    root.addSubcommand(command);
    if (own != null) {
      remove(command, List.of("--timeout"));
      command.getCommandSpec().addOption(own);
    }
    if (!traits.connects()) {
      remove(command, ClientOptions.CONNECTION);
      remove(command, List.of("--timeout"));
    }
  }

  private static void addAliases(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    List<String> aliases = ALIASES.getOrDefault(spec.name(), ALIASES.get(spec.qualifiedName()));
    if (aliases != null) {
      spec.aliases(aliases.toArray(String[]::new));
    }
    for (CommandLine inner : List.copyOf(command.getSubcommands().values())) {
      addAliases(inner);
    }
  }

  private static void remove(CommandLine command, List<String> options) {
    CommandSpec spec = command.getCommandSpec();
    options.forEach(option -> spec.remove(spec.findOption(option)));
    command.getSubcommands().values().forEach(inner -> remove(inner, options));
  }

  private static Duration duration(String text) {
    try {
      return Duration.ofMillis(Quantity.DURATION.parse(text));
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
