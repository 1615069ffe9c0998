package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The overloads of one name, and the choice among them that PostgreSQL's manual describes under "Type Conversion". */
final class Overloads implements Rule {
    private static final int IMPOSSIBLE = 1_000;

    private final boolean operator;
    private final List<Rule> rules = new ArrayList<>();
    private final List<Signature> signatures = new ArrayList<>();

    Overloads(boolean operator) {
        this.operator = operator;
    }

    void add(Rule rule) {
        rules.add(rule);
    }

    void add(Signature signature) {
        signatures.add(signature);
    }

    List<Signature> signatures() {
        return List.copyOf(signatures);
    }

    @Override
    public @Nullable Resolution resolve(Resolver resolver, List<Operand> operands) {
        for (Rule rule : rules) {
            Resolution resolution = rule.resolve(resolver, operands);
            if (resolution != null) {
                return resolution;
            }
        }
        if (signatures.isEmpty()) {
            return null;
        }
        List<Column.Type> given = operands.stream().map(Operand::id).toList();
        List<Signature> candidates = signatures.stream()
                .filter(each -> each.parameters().size() == given.size() && (resolver.lenient() || !each.extension()))
                .toList();
        Signature chosen = resolver.lenient() ? cheapest(candidates, given) : choose(candidates, given);
        return chosen == null ? null : chosen.resolve(resolver, operands);
    }

    private @Nullable Signature choose(List<Signature> all, List<Column.Type> given) {
        List<Column.Type> known = given.stream().filter(type -> type != Column.Type.NULL).distinct().toList();
        List<Column.Type> exact = operator && known.size() == 1
                ? Collections.nCopies(given.size(), known.getFirst())
                : given;
        for (Signature candidate : all) {
            if (candidate.parameters().equals(exact)) {
                return candidate;
            }
        }
        List<Signature> candidates = convertible(all, given);
        candidates = best(candidates, each -> count(each, given, (from, to) -> from == to));
        candidates = best(candidates, each -> count(each, given, (from, to) -> from == to || (from != Column.Type.NULL
                && Coercions.isPreferred(to) && Coercions.category(from) == Coercions.category(to))));
        if (candidates.size() > 1) {
            candidates = byCategory(candidates, given);
        }
        if (candidates.size() > 1 && known.size() == 1) {
            candidates = convertible(candidates, Collections.nCopies(given.size(), known.getFirst()));
        }
        return candidates.size() == 1 ? candidates.getFirst() : null;
    }

    private static List<Signature> convertible(List<Signature> candidates, List<Column.Type> given) {
        return candidates.stream().filter(each -> count(each, given, Coercions::isImplicit) == given.size()).toList();
    }

    private static int count(Signature candidate, List<Column.Type> given, BiPredicate<Column.Type, Column.Type> test) {
        int count = 0;
        for (int i = 0; i < given.size(); i++) {
            count += test.test(given.get(i), candidate.parameters().get(i)) ? 1 : 0;
        }
        return count;
    }

    private static List<Signature> best(List<Signature> candidates, ToIntFunction<Signature> score) {
        int max = candidates.stream().mapToInt(score).max().orElse(0);
        return candidates.stream().filter(each -> score.applyAsInt(each) == max).toList();
    }

    /** Narrows by the unknown operands: each takes text if it can, else the only category, and there the preferred type. */
    private static List<Signature> byCategory(List<Signature> candidates, List<Column.Type> given) {
        List<Signature> kept = new ArrayList<>(candidates);
        for (int i = 0; i < given.size(); i++) {
            if (given.get(i) != Column.Type.NULL) {
                continue;
            }
            int at = i;
            List<Column.Type> wanted = candidates.stream().map(each -> each.parameters().get(at)).toList();
            char category = wanted.contains(Column.Type.VARCHAR) ? 'S' : Coercions.category(wanted.getFirst());
            List<Column.Type> within = wanted.stream().filter(type -> Coercions.category(type) == category).toList();
            if (category != 'S' && within.size() < wanted.size()) {
                return candidates;
            }
            boolean preferred = within.stream().anyMatch(Coercions::isPreferred);
            kept.removeIf(each -> !within.contains(each.parameters().get(at))
                    || (preferred && !Coercions.isPreferred(each.parameters().get(at))));
        }
        return kept.isEmpty() ? candidates : kept;
    }

    /** Returns the overload with the mildest conversions, and among equals the one that was added first. */
    private static @Nullable Signature cheapest(List<Signature> candidates, List<Column.Type> given) {
        Signature cheapest = null;
        int least = IMPOSSIBLE;
        for (Signature candidate : candidates) {
            int cost = IntStream.range(0, given.size()).map(i -> cost(given.get(i), candidate.parameters().get(i)))
                    .sum();
            if (cost < least) {
                least = cost;
                cheapest = candidate;
            }
        }
        return cheapest;
    }

    private static int cost(Column.Type from, Column.Type to) {
        if (Coercions.isImplicit(from, to)) {
            return from == to ? 0 : 1;
        }
        if (Coercions.isNumber(from) && Coercions.isNumber(to)) {
            return to == Column.Type.BIGINT ? 3 : 4;
        }
        if (from.element() != null && to == Column.Type.VARCHAR) {
            // Arrays were text in release 0.2.0. Any other conversion is preferred.
            return 100;
        }
        boolean scalar = from.element() == null && to.element() == null;
        return scalar && (from == Column.Type.VARCHAR || to == Column.Type.VARCHAR) ? 8 : IMPOSSIBLE;
    }
}
