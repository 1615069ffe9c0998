package io.nokv.system.answers;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A piece of a statement: texts, parameters and smaller pieces in order. Pieces of one kind can stand for each other,
 * which is how a statement is made smaller.
 */
record Tree(String kind, List<Object> parts) {
    /** A piece that can be left out. */
    static final String OPTIONAL = "optional";
    static final String OTHER = "other";

    /** The value of a {@code ?}. */
    record Parameter(Object value) {}

    /**
     * What keeps PostgreSQL from taking the columns of a subquery for expressions of the query around: two that are the same value there
     * count as one column in grouping sets, up to version 17.
     */
    record Fence(String sql) {}

    static Tree of(String kind, Object... parts) {
        return new Tree(kind, List.of(parts));
    }

    static Tree text(Object... parts) {
        return of(OTHER, parts);
    }

    static Tree optional(Object... parts) {
        return of(OPTIONAL, parts);
    }

    /** The pieces with commas between them; each but the first can be left out. */
    static Tree list(List<?> pieces) {
        List<Object> parts = new ArrayList<>();
        for (Object piece : pieces) {
            parts.add(parts.isEmpty() ? piece : optional(", ", piece));
        }
        return new Tree(OTHER, parts);
    }

    String sql() {
        StringBuilder sql = new StringBuilder();
        leaves().forEach(leaf -> sql.append(switch (leaf) {
            case Parameter _ -> "?";
            case Fence _ -> "";
            default -> leaf;
        }));
        return sql.toString();
    }

    /** The same statement as PostgreSQL gets it. */
    Tree forPostgres() {
        boolean fenced = sql().matches("(?s).*(GROUPING SETS|ROLLUP|CUBE).*");
        return new Tree(kind, leaves().map(leaf -> leaf instanceof Fence(String sql) && fenced ? sql : leaf).toList());
    }

    List<Object> parameters() {
        return leaves().filter(Parameter.class::isInstance).map(leaf -> ((Parameter) leaf).value()).toList();
    }

    private Stream<Object> leaves() {
        return parts.stream().flatMap(part -> part instanceof Tree tree ? tree.leaves() : Stream.of(part));
    }

    /** This statement with one piece left out or replaced by a simpler one, the largest steps first. */
    List<Tree> smaller() {
        List<Tree> steps = new ArrayList<>();
        if (kind.equals(OPTIONAL) && !parts.isEmpty()) {
            steps.add(of(OPTIONAL));
        } else if (!kind.equals(OTHER)) {
            String plainest = PLAINEST.get(kind);
            if (plainest != null && !sql().equals(plainest)) {
                steps.add(of(kind, plainest));
            }
            inner(kind, steps);
        }
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i) instanceof Tree child) {
                for (Tree step : child.smaller()) {
                    List<Object> changed = new ArrayList<>(parts);
                    changed.set(i, step);
                    steps.add(new Tree(kind, changed));
                }
            }
        }
        return steps;
    }

    private static final Map<String, String> PLAINEST = Map.of("LONG", "1", "TEXT", "'a'", "BOOL", "TRUE");

    private void inner(String wanted, List<Tree> found) {
        for (Object part : parts) {
            if (part instanceof Tree child) {
                if (child.kind.equals(wanted)) {
                    found.add(child);
                }
                child.inner(wanted, found);
            }
        }
    }
}
