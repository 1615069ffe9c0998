package io.nokv.sql.exec.access;

import io.nokv.base.system.WaitFree;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.index.IndexSelector;
import io.nokv.sql.exec.tree.FileCounts;
import io.nokv.sql.exec.tree.SwitchingWalk;
import io.nokv.sql.exec.tree.TreeScan;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The choice among lookup, index, totals, walk and scan. It has two plans for the same rows: a candidate, and a fallback that works in every execution.
 * The fallback may be another choice. The operators below only read; none of them selects a path.
 *
 * <p>As in PostgreSQL, the settings of {@link AccessPath} discourage a path and never make a query fail. A disabled candidate is passed over, and an enabled
 * one is taken at any cost if all paths of the fallback are disabled. If both are disabled, the settings are ignored.
 */
public final class AccessChoice implements StreamingOperator {
    /** A walk is abandoned if fewer than one in this many entries match. */
    private static final int ENTRIES_PER_MATCH = 1_000;

    /** The result that EXPLAIN can foresee. */
    public enum Outcome {
        CANDIDATE, FALLBACK,
        /** It depends on an outer row, on the consumer or on values that EXPLAIN does not evaluate. */
        UNKNOWN,
        /** It depends on entries that the user may not see, so it must not be shown. */
        CONCEALED
    }

    /**
     * The choice as EXPLAIN shows it.
     *
     * @param index the names of the indexes that the candidate reads, or empty
     */
    public record Forecast(Outcome outcome, String index) {}

    private enum Bias {
        AGAINST, NONE, FOR
    }

    private final Candidate candidate;
    private final Operator candidateRows;
    private final Operator fallback;
    private final List<AccessPath> fallbackPaths;

    public AccessChoice(Candidate candidate, Operator candidateRows, Operator fallback, Set<AccessPath> fallbackPaths) {
        this.candidate = candidate;
        this.candidateRows = candidateRows;
        this.fallback = fallback;
        this.fallbackPaths = List.copyOf(fallbackPaths);
    }

    public Candidate candidate() {
        return candidate;
    }

    @Override
    public @Nullable Fragment fragment() {
        Operator scanned = scanned();
        return scanned == null ? null : scanned.fragment();
    }

    /** Returns the scanning plan only for a tree. The results of the scans that format 8 has must not gain counts. */
    @Override
    public Operator reportedByRegions() {
        Fragment fragment = fragment();
        return fragment != null && fragment.scan() instanceof TreeScan
                ? Objects.requireNonNull(scanned()).reportedByRegions()
                : this;
    }

    /** Returns the plan that scans, and may therefore run in the regions, or null. */
    private @Nullable Operator scanned() {
        return switch (candidate) {
            case Candidate.MountScan _ -> candidateRows;
            case Candidate.ProbedIndex _,Candidate.StreamedIndex _ -> fallback;
            case Candidate.Lookup _,Candidate.Totals _ -> null;
        };
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        Fragment fragment = x.hasSlice() ? fragment() : null;
        if (fragment != null && x.slice(fragment.scan()) != null) {
            // The statement's node has made the choice.
            return Objects.requireNonNull(scanned()).open(x, request);
        }
        if (!(candidate instanceof Candidate.Lookup)
                && !(candidate instanceof Candidate.MountScan && request.form() == ReadRequest.Form.ORDERED_ROWS)) {
            x.cancellation().leaveEventLoop();
        }
        if (takesCandidate(x, request.form())) {
            return candidateRows.open(x, request);
        }
        if (candidate instanceof Candidate.Lookup) {
            // An event loop runs a plan of lookups itself, and must not scan.
            WaitFree.refuse();
        }
        return fallback.open(x, request);
    }

    private boolean takesCandidate(Execution x, ReadRequest.Form form) {
        Bias bias = bias(x);
        return bias != Bias.AGAINST && switch (candidate) {
            case Candidate.Lookup _ -> true;
            case Candidate.Totals(FileCounts counts) -> counts == null || counts.isAvailable(x);
            case Candidate.ProbedIndex(IndexSelector selector) -> selector.select(x, bias == Bias.FOR);
            case Candidate.StreamedIndex index -> index.scan().isAvailable(x);
            // An index returns the order of a walk. The order of a scan's groups and ties would reveal that hidden entries have ruled it out.
            case Candidate.MountScan _ when bias != Bias.FOR && IndexSelector.hasConcealedChoice(x) -> false;
            case Candidate.MountScan(TreeScan scan) -> switch (form) {
                case ORDERED_ROWS -> false;
                // A walk gets the paths of all rows almost for free.
                case UNORDERED_ROWS -> (bias == Bias.FOR || !scan.hasCostlyRows()) && scan.isAvailable(x);
                case BATCHES -> scan.isAvailable(x);
            };
        };
    }

    private Bias bias(Execution x) {
        return bias(candidate.path(), fallbackPaths, x);
    }

    private static Bias bias(AccessPath path, List<AccessPath> others, Execution x) {
        boolean hasOther = false;
        for (int i = 0; i < others.size() && !hasOther; i++) {
            hasOther = others.get(i).isEnabled(x);
        }
        return path.isEnabled(x) == hasOther ? Bias.NONE : hasOther ? Bias.AGAINST : Bias.FOR;
    }

    /** Returns the rule by which an ordered walk switches to a scan while it runs. {@code preferred} replaces the usual one, unless a setting decides. */
    public static SwitchingWalk.Rule switchRule(Execution x, SwitchingWalk.@Nullable Rule preferred) {
        long minVisited = x.longScan();
        return switch (bias(AccessPath.SCAN, List.of(AccessPath.WALK), x)) {
            case AGAINST -> (_, _) -> false;
            case NONE -> preferred != null
                    ? preferred
                    : (visited, matched) -> visited >= minVisited && matched * ENTRIES_PER_MATCH < visited;
            case FOR -> (_, _) -> true;
        };
    }

    /** Returns the choice that the execution would make. It reads at most the indexes. */
    public Forecast forecast(Execution x) {
        Bias bias = bias(x);
        if (bias == Bias.AGAINST) {
            return new Forecast(Outcome.FALLBACK, "");
        }
        return switch (candidate) {
            case Candidate.Lookup _ -> new Forecast(Outcome.CANDIDATE, "");
            case Candidate.Totals(FileCounts counts) ->
                new Forecast(counts == null ? Outcome.CANDIDATE : Outcome.UNKNOWN, "");
            case Candidate.ProbedIndex(IndexSelector selector) -> forecast(selector, x, bias == Bias.FOR);
            case Candidate.StreamedIndex index -> new Forecast(index.isCorrelated()
                    ? Outcome.UNKNOWN
                    : index.scan().isAvailable(x) ? Outcome.CANDIDATE : Outcome.FALLBACK, "");
            case Candidate.MountScan(TreeScan scan) ->
                new Forecast(scan.isRuledOut(x) ? Outcome.FALLBACK : Outcome.UNKNOWN, "");
        };
    }

    private static Forecast forecast(IndexSelector selector, Execution x, boolean atAnyCost) {
        List<String> concealed = selector.concealedIndexes(x);
        if (concealed != null) {
            return new Forecast(concealed.isEmpty() ? Outcome.FALLBACK : Outcome.CONCEALED,
                    String.join(" or ", concealed));
        }
        String index = selector.selectedIndex(x, atAnyCost);
        return index == null ? new Forecast(Outcome.FALLBACK, "") : new Forecast(Outcome.CANDIDATE, index);
    }

    @Override
    public @Nullable List<BatchColumn> batchColumns() {
        return switch (candidate) {
            case Candidate.MountScan _ -> candidateRows.batchColumns();
            case Candidate.ProbedIndex _ -> fallback.batchColumns();
            default -> null;
        };
    }
}
