package io.surestate.slurm.options;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Declares one option of Slurm's commands. Each is a constant of a class such as {@link JobOption}, and is compared by identity.
 * Only the initializer of that class calls the methods that return {@code this}. Afterwards an option never changes, so threads may
 * share it.
 */
public final class Option implements OptionKey {
    private final String name;
    private final Argument argument;
    private final List<String> spellings;
    private final List<Variable> variables = new ArrayList<>();
    private final List<Option> alternatives = new ArrayList<>();
    private final Map<CommandName, String> help = new EnumMap<>(CommandName.class);
    private List<CommandName> commands;
    private Optional<SharedOption> shared = Optional.empty();
    private ComponentRule componentRule = ComponentRule.SEPARATE;
    private Optional<String> advice = Optional.empty();
    private boolean refused;
    private boolean ignored;
    private boolean hidden;
    private boolean ofContainers;

    private record Variable(VariableScope scope, String suffix) {}

    Option(String name, Argument argument, List<String> spellings, List<CommandName> commands) {
        this.name = name;
        this.argument = argument;
        this.spellings = spellings;
        this.commands = commands;
    }

    /** Limits the option to some of the commands of its table. */
    Option only(CommandName... some) {
        commands = List.of(some);
        return this;
    }

    /** Lets code that serves several commands find the option by this key. */
    Option sharedAs(SharedOption key) {
        shared = Optional.of(key);
        return this;
    }

    /** Lets variables set the option whose names are the prefix of a scope and the option's name in capitals. */
    Option variable(VariableScope... scopes) {
        return variable(asVariable(""), scopes);
    }

    /** Lets variables set the option whose names are the prefix of a scope and this suffix. */
    Option variable(String suffix, VariableScope... scopes) {
        for (VariableScope scope : scopes) {
            variables.add(new Variable(scope, suffix));
        }
        return this;
    }

    /** Names the option, by its letter if it has one, among the main options in the help of these commands, or else of all. */
    Option inHelp(CommandName... some) {
        return inHelp(letters().isEmpty() ? "--" + name : letters().get(0), some);
    }

    /** Does the same with this text. */
    Option inHelp(String text, CommandName... some) {
        (some.length == 0 ? commands : List.of(some)).forEach(command -> help.put(command, text));
        return this;
    }

    /** Makes this option replace each of the others, and each of them this one. */
    Option excludes(Option... others) {
        for (Option other : others) {
            alternatives.add(other);
            other.alternatives.add(this);
        }
        return this;
    }

    Option components(ComponentRule rule) {
        componentRule = rule;
        return this;
    }

    /** Marks an option without a counterpart that only tunes or accounts for a job, so that it is ignored with a warning. */
    Option ignored() {
        ignored = true;
        return this;
    }

    /** Marks an option without a counterpart on which a job's result depends. Neither the help nor a suggestion names it. */
    Option refused() {
        refused = true;
        return hidden();
    }

    Option refused(String whatToDo) {
        advice = Optional.of(whatToDo);
        return refused();
    }

    /** Leaves the option out of {@code --help} and {@code --usage}. */
    Option hidden() {
        hidden = true;
        return this;
    }

    /** Marks an option of pyxis, which describes a container. */
    Option ofContainers() {
        ofContainers = true;
        return this;
    }

    /** Returns the long name, without dashes. */
    public String name() {
        return name;
    }

    /** Returns a name such as {@code SLURM_CPUS_PER_TASK}. */
    public String asVariable(String prefix) {
        return prefix + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    public boolean isFlag() {
        return argument == Argument.NONE;
    }

    public boolean isIgnored() {
        return ignored;
    }

    public boolean isRefused() {
        return refused;
    }

    /** Returns what to use instead of a refused option. */
    public Optional<String> advice() {
        return advice;
    }

    public boolean isOfContainers() {
        return ofContainers;
    }

    public ComponentRule componentRule() {
        return componentRule;
    }

    /** Returns the options that this one replaces. */
    public List<Option> alternatives() {
        return List.copyOf(alternatives);
    }

    boolean isHidden() {
        return hidden;
    }

    boolean belongsTo(CommandName command) {
        return commands.contains(command);
    }

    Argument argument() {
        return argument;
    }

    /** Returns all names with their dashes. */
    List<String> spellings() {
        return spellings;
    }

    List<String> letters() {
        return spellings.stream().filter(spelling -> spelling.length() == 2).toList();
    }

    Optional<SharedOption> shared() {
        return shared;
    }

    Optional<String> helpIn(CommandName command) {
        return Optional.ofNullable(help.get(command));
    }

    Stream<String> variables(VariableScope scope, CommandName command) {
        return variables.stream()
                .filter(variable -> variable.scope() == scope)
                .map(variable -> scope.prefix(command) + variable.suffix());
    }

    /** Returns the long name, so that an option can stand in a message. */
    @Override
    public String toString() {
        return name;
    }
}
