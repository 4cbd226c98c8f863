// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import com.google.common.base.Throwables;
import io.multiraft.grader.bench.BenchCommand;
import io.multiraft.grader.classroom.cli.ClassCommand;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.cli.ConfigClientCommand;
import io.multiraft.grader.cluster.cli.GroupAdminCommand;
import io.multiraft.grader.cluster.cli.KvCommand;
import io.multiraft.grader.cluster.cli.ServerCommand;
import io.multiraft.grader.console.Arguments;
import io.multiraft.grader.console.Console;
import io.multiraft.grader.console.LanguageChoice;
import io.multiraft.grader.files.DamagedFileException;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.hunt.cli.CurrentHunt;
import io.multiraft.grader.hunt.cli.HuntCommand;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Release;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ResourceBundle;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The command {@code lab}. It returns one of the exit codes of {@link ExitCode}.
 */
@Command(name = "lab", mixinStandardHelpOptions = true)
public final class Lab implements Callable<Integer> {
    private static final int HELP_WIDTH = 100;
    private static final String HELP_TEXTS = "io.multiraft.grader.cli.help";

    private static final List<Class<?>> COMMANDS = List.of(
            GradeCommand.class,
            WatchCommand.class,
            ProgressCommand.class,
            SubmitCommand.class,
            TodoCommand.class,
            HintCommand.class,
            ReplayCommand.class,
            ShowCommand.class,
            ExploreCommand.class,
            PuzzleCommand.class,
            HuntCommand.class,
            TestsCommand.class,
            TestCommand.class,
            MutantsCommand.class,
            RebasePatchesCommand.class,
            CourseCommand.class,
            SkeletonCommand.class,
            CheckCommand.class,
            ClassCommand.class,
            ServerCommand.class,
            KvCommand.class,
            ConfigClientCommand.class,
            ClusterCommand.class,
            GroupAdminCommand.class,
            BenchCommand.class,
            LiveCommand.class);

    @Spec
    private CommandSpec spec;

    /** {@link #main} has already taken the option from the arguments, unless it is in a file of arguments. */
    @Option(names = LanguageChoice.OPTION, paramLabel = "LANG", scope = ScopeType.INHERIT)
    void selectLanguage(String name) {
        if (name != null) {
            LanguageChoice.select(LanguageChoice.OPTION, name);
        }
    }

    /** Entry point. */
    public static void main(String[] args) {
        if (Boolean.getBoolean("lab.endsWithParent")) {
            JavaCommand.endWithParent();
        }
        Console.install();
        try {
            System.exit(runAsTyped(Arguments.restore(args, Lab.class)));
        } catch (IllegalArgumentException e) {
            System.err.println("lab: " + e.getMessage());
            System.exit(ExitCode.CANNOT_START);
        } catch (VirtualMachineError
                | AssertionError e) { // if it were not caught, the exit code would be that of failed tests
            System.err.println(Text.format("cli.internal-error", e));
            System.exit(ExitCode.INTERNAL_ERROR);
        }
    }

    private static int runAsTyped(String[] typed) {
        String[] args;
        try {
            args = LanguageChoice.select(typed);
        } catch (IllegalArgumentException e) {
            boolean mayBeValue = List.of(typed).indexOf(KvArguments.COMMAND) == 0
                    && Stream.of(typed).anyMatch(word -> word.startsWith(LanguageChoice.OPTION));
            throw mayBeValue ? new IllegalArgumentException(Text.format("cli.end-of-options", e.getMessage()), e) : e;
        }
        TextFile.namedEncoding(); // a wrong name is refused before it can look like a fault of some file
        return run(args, List.of(typed));
    }

    /** Runs the command and returns its exit code. */
    static int run(String... args) {
        return run(args, List.of(args));
    }

    private static int run(String[] args, List<String> typed) {
        Optional<CurrentHunt> hunt = CurrentHunt.find();
        if (hunt.isPresent()) {
            if (args.length == 0) {
                return run("hunt");
            }
            Optional<Text> objection = hunt.get().objectionTo(args[0]);
            if (objection.isPresent()) {
                Console.writer(System.err).println(objection.get().shown());
                return ExitCode.CANNOT_START;
            }
            hunt.get().prepareFor(List.of(args), Console.writer(System.err));
        }
        CommandLine commandLine = args.length == 0 ? commandLine() : commandLineFor(args[0]);
        commandLine.setOut(Console.writer(System.out)).setErr(Console.writer(System.err));
        String name = args.length == 0 ? "" : args[0];
        Optional<KvArguments> kv = Optional.of(new KvArguments(typed)).filter(any -> name.equals(KvArguments.COMMAND));
        kv.ifPresent(arguments -> arguments.protect(commandLine));
        commandLine.setExecutionExceptionHandler((exception, command, result) -> reportFailure(exception, command));
        commandLine.setParameterExceptionHandler((exception, arguments) -> reportWrongUsage(exception, kv));
        return commandLine.execute(args);
    }

    /** The parser of all commands. */
    public static CommandLine commandLine() {
        List<Class<?>> all = new ArrayList<>(COMMANDS);
        all.add(CommandLine.HelpCommand.class);
        return commandLine(all);
    }

    /**
     * Returns a parser for the command {@code name} only, because reading the annotations of all commands takes longer
     * than running most of them. If there is no such command, returns the full parser, which suggests similar names.
     */
    private static CommandLine commandLineFor(String name) {
        return COMMANDS.stream()
                .filter(type -> type.getAnnotation(Command.class).name().equals(name))
                .findFirst()
                .map(type -> commandLine(List.of(type)))
                .orElseGet(Lab::commandLine);
    }

    private static CommandLine commandLine(List<Class<?>> commands) {
        CommandLine commandLine = new CommandLine(new Lab());
        commands.forEach(commandLine::addSubcommand);
        commandLine.setUsageHelpWidth(HELP_WIDTH).setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.getCommandSpec().usageMessage().sectionKeys(List.of(Overview.SECTION));
        commandLine.getHelpSectionMap().put(Overview.SECTION, help -> Overview.text(/* isComplete= */ true));
        commandLine.setHelpFactory((command, colors) -> new CommandLine.Help(withHelpTexts(command), colors));
        addVersion(commandLine);
        return commandLine;
    }

    /** Loads the texts of the help. Most calls need none, so this is not done when the parser is created. */
    private static CommandSpec withHelpTexts(CommandSpec command) {
        if (command.resourceBundle() == null) {
            command.root()
                    .commandLine()
                    .setResourceBundle(ResourceBundle.getBundle(
                            HELP_TEXTS,
                            Locale.forLanguageTag(Language.current().code()),
                            ResourceBundle.Control.getNoFallbackControl(ResourceBundle.Control.FORMAT_PROPERTIES)));
        }
        return command;
    }

    /** Lets {@code command} and its subcommands print the version. */
    private static void addVersion(CommandLine command) {
        command.getCommandSpec().versionProvider(() -> new String[] {version()});
        command.getSubcommands().values().forEach(Lab::addVersion);
    }

    private static String version() {
        return Text.format("cli.version", Release.current().describe(), System.getProperty("java.version"));
    }

    private static int reportFailure(Exception exception, CommandLine command) {
        if (exception instanceof ImplementationException implementation) {
            command.getErr().println(implementation.text().shown());
            return implementation.kind() == ImplementationException.Kind.CODE
                    ? ExitCode.FAILURE
                    : ExitCode.CANNOT_START;
        } else if (exception instanceof CannotRunException
                || (exception instanceof IllegalArgumentException && isThrownByLab(exception))) {
            command.getErr().println("lab: " + exception.getMessage());
            return ExitCode.CANNOT_START;
        } else if (exception instanceof IncompleteException) {
            command.getErr().println("lab: " + exception.getMessage());
            return ExitCode.FAILURE;
        } else if (exception instanceof DamagedFileException damaged) {
            command.getErr().println(Text.format("cli.damaged-file", damaged.file()));
            return ExitCode.CANNOT_START;
        } else if (exception instanceof InvalidPathException invalid) {
            command.getErr().println(Text.format("cli.invalid-file-name", invalid.getInput(), invalid.getReason()));
            return ExitCode.CANNOT_START;
        } else if (Throwables.getRootCause(exception) instanceof FileSystemException problem
                && (problem instanceof AccessDeniedException || problem.getReason() != null)) {
            Object reason = problem.getReason() == null
                    ? Text.of("cli.access-denied")
                    : problem.getReason().strip();
            command.getErr().println(Text.format("cli.cannot-use-file", problem.getFile(), reason));
            return ExitCode.INTERNAL_ERROR;
        }
        command.getErr().println(Text.format("cli.internal-error", exception));
        exception.printStackTrace(command.getErr());
        return ExitCode.INTERNAL_ERROR;
    }

    /**
     * Whether this program threw {@code exception} itself, to reject the user's input. If a library threw it, this
     * program has a bug.
     */
    private static boolean isThrownByLab(Exception exception) {
        StackTraceElement[] trace = exception.getStackTrace();
        return trace.length > 0 && trace[0].getClassName().startsWith("io.multiraft.");
    }

    private static int reportWrongUsage(ParameterException exception, Optional<KvArguments> kv) {
        CommandSpec command = exception.getCommandLine().getCommandSpec();
        Text problem = describe(exception);
        if (kv.isPresent() && kv.get().mayHaveMistakenText(command)) {
            problem = Text.of("cli.end-of-options", problem);
        }
        exception.getCommandLine().getErr().println(Text.format("cli.wrong-usage", problem, command.qualifiedName()));
        return ExitCode.CANNOT_START;
    }

    private static Text describe(ParameterException exception) {
        if (exception instanceof KvArguments.AmbiguousException ambiguous) {
            return ambiguous.reason();
        }
        if (exception instanceof UnmatchedArgumentException unmatched) {
            Optional<Text> suggestion =
                    unmatched.getSuggestions().stream().findFirst().map(name -> Text.of("names.suggestion", name));
            return Text.of(
                    "cli.unknown-argument", String.join(" ", unmatched.getUnmatched()), suggestion.orElse(Text.EMPTY));
        }
        CommandSpec command = exception.getCommandLine().getCommandSpec();
        boolean needsSubcommand = !command.subcommands().isEmpty()
                && command.positionalParameters().isEmpty();
        return needsSubcommand ? missingSubcommand(command) : wrongArgument(exception);
    }

    /** The messages of picocli are English, so the most frequent ones are replaced in other languages. */
    private static Text wrongArgument(ParameterException exception) {
        ArgSpec argument = exception.getArgSpec();
        if (Language.current() == Language.ENGLISH) {
            return Text.verbatim(exception.getMessage());
        } else if (exception instanceof MissingParameterException missing) {
            return Text.of(
                    "cli.missing-value",
                    Text.list(missing.getMissing().stream().map(Lab::nameOf).toList()));
        } else if (exception instanceof OverwrittenOptionException repeated) {
            return Text.of("cli.repeated-option", nameOf(repeated.getOverwritten()));
        }
        return argument != null && exception.getValue() != null
                ? Text.of("cli.invalid-value", nameOf(argument), exception.getValue())
                : Text.verbatim(exception.getMessage());
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    /**
     * The error message for a command that was entered without its subcommand, such as {@code ./lab kv}. It lists the
     * subcommands and quotes the example from the help.
     */
    private static Text missingSubcommand(CommandSpec command) {
        List<String> names = new ArrayList<>(command.subcommands().keySet());
        String last = names.removeLast();
        String example =
                withHelpTexts(command).usageMessage().headerHeading().replaceFirst("(?s).*?(\\./lab.*?)%n.*", "$1");
        return Text.of("cli.missing-subcommand", Text.join("text.join.or", List.of(Text.list(names), last)), example);
    }

    @Override
    public Integer call() {
        spec.commandLine().getOut().print(Overview.text(/* isComplete= */ false));
        spec.commandLine().getOut().flush();
        return ExitCode.CANNOT_START;
    }
}
