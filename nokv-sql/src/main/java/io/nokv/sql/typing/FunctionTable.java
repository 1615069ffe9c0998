package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.MatchContext;
import io.nokv.sql.type.Dialect;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The scalar functions and operators of one dialect, by upper-case name or symbol. It is filled once and then only read. */
public final class FunctionTable {
    private final Dialect dialect;
    private final Map<String, Overloads> byName;
    private final Map<String, List<String>> parameterNames;
    private final Map<String, Set<Effect>> effects;
    /** The effects of the functions that are added through this object. */
    private final Set<Effect> declared;

    /** Creates a table with the comparisons and the conditional expressions, which apply to all types. */
    public FunctionTable(Dialect dialect) {
        this.dialect = dialect;
        byName = new HashMap<>();
        parameterNames = new HashMap<>();
        effects = new HashMap<>();
        declared = Set.of();
        effects.put(VolatileCall.DEFAULT, EnumSet.of(Effect.VOLATILE));
        ComparisonRules.register(this);
        ConditionalRules.register(this);
        GroupsOffset.register(this);
        Assignments.register(this);
    }

    private FunctionTable(FunctionTable table, Set<Effect> declared) {
        this.dialect = table.dialect;
        this.byName = table.byName;
        this.parameterNames = table.parameterNames;
        this.effects = table.effects;
        this.declared = declared;
    }

    /** Returns a view of this table that adds functions with exactly these effects. A name has the effects of all its overloads. */
    public FunctionTable declaring(Effect... ofFunctions) {
        return new FunctionTable(this, Set.of(ofFunctions));
    }

    /** Returns whether a function has an effect. The name may be in any case. */
    public boolean has(String name, Effect effect) {
        return effects.getOrDefault(name.toUpperCase(Locale.ROOT), Set.of()).contains(effect);
    }

    /** The columns of a set-returning function are added as "function column", and their effects are those of the function. */
    private Set<Effect> effectsOf(String name) {
        return effects.computeIfAbsent(name.split(" ", 2)[0].toUpperCase(Locale.ROOT),
                _ -> EnumSet.noneOf(Effect.class));
    }

    /** Returns the {@linkplain Dialect#base base} dialect. */
    public Dialect dialect() {
        return dialect.base();
    }

    /** Returns the context in which a function of this table evaluates a regular expression. */
    public MatchContext matchContext(Frame frame) {
        return frame.in(dialect);
    }

    /** Adds a function that is NULL if an argument is NULL, and may be NULL otherwise. */
    public void add(String name, Column.Type result, List<Column.Type> parameters, Computed.Body body) {
        add(name, Signature.of(result, parameters, Computed.strict(name, body)));
    }

    /** Adds a function that is NULL exactly if an argument is. */
    public void addTotal(String name, Column.Type result, List<Column.Type> parameters, Computed.Body body) {
        add(name, Signature.of(result, parameters, Computed.strict(name, body)).asTotal());
    }

    public void add(String name, Signature signature) {
        overloads(name).add(signature);
    }

    /** Adds a rule. The rules of a name are tried in order, before its signatures. */
    public void add(String name, Rule rule) {
        overloads(name).add(rule);
    }

    /** Makes further names share the overloads of {@code name}. */
    public void alias(String name, String... others) {
        for (String other : others) {
            byName.put(other, overloads(name));
            effects.put(other, effectsOf(name));
        }
    }

    /** Lets a function take its arguments by name. An omitted argument is 0. */
    public void nameParameters(String name, String... parameters) {
        parameterNames.put(name, List.of(parameters));
    }

    List<String> parameterNames(String name) {
        return parameterNames.getOrDefault(name, List.of());
    }

    private Overloads overloads(String name) {
        effectsOf(name).addAll(declared);
        return byName.computeIfAbsent(name.toUpperCase(Locale.ROOT), key -> new Overloads(isSymbol(key)));
    }

    /** Returns whether the name is that of an operator. */
    public static boolean isSymbol(String name) {
        return !Character.isLetter(name.charAt(0)) && name.charAt(0) != '_';
    }

    public @Nullable Rule find(String name) {
        return byName.get(name.toUpperCase(Locale.ROOT));
    }

    /** Returns the overloads with fixed parameter types of a name in {@link #names}. */
    public List<Signature> signatures(String name) {
        return Objects.requireNonNull(byName.get(name)).signatures();
    }

    public Set<String> names() {
        return new TreeSet<>(byName.keySet());
    }
}
