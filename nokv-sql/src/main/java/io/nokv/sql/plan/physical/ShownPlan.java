package io.nokv.sql.plan.physical;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.sql.exec.MeasuredOperator;
import io.nokv.sql.parse.ExplainOptions;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An operator as EXPLAIN shows it.
 *
 * @param access the access paths that a table was read by, or that it may be read by; empty if the name says it or nothing is read
 * @param counts null unless the statement was run
 */
public record ShownPlan(String name, String detail, String access, Estimate estimate, MeasuredOperator.Counts counts,
        List<ShownPlan> inputs) {
    /** A line above {@code input} that is no operator. */
    public static ShownPlan heading(String name, ShownPlan input) {
        return heading(name, List.of(input));
    }

    /** A line above several plans for the same rows. It has the estimate of the last. */
    static ShownPlan heading(String name, List<ShownPlan> inputs) {
        return new ShownPlan(name, "", "", inputs.getLast().estimate, null, inputs);
    }

    /** Returns this plan with the name of the index that its scan reads, unless that name is empty. */
    ShownPlan using(String index) {
        boolean named = name.equals(PlanNode.INDEX_SCAN) && !index.isEmpty();
        return new ShownPlan(name, named ? "using " + index + " on " + detail : detail, access, estimate, counts,
                inputs.stream().map(input -> input.using(index)).toList());
    }

    /** Returns this plan with other access paths for its scan. */
    ShownPlan withAccess(String paths) {
        return new ShownPlan(name, detail, inputs.isEmpty() ? paths : access, estimate, counts,
                inputs.stream().map(input -> input.withAccess(paths)).toList());
    }

    /** The rows of the answer: a line for each operator with its inputs indented below, or one JSON text with PostgreSQL's field names. */
    public List<String> rows(List<ShownPlan> subPlans, ExplainOptions options, boolean costs) {
        if (options.json()) {
            ArrayNode all = JsonNodeFactory.instance.arrayNode();
            new ShownPlan(name, detail, access, estimate, counts,
                    Stream.concat(inputs.stream(), subPlans.stream()).toList())
                    .json(all.addObject().putObject("Plan"), options, costs);
            return List.of(all.toString());
        }
        List<String> lines = new ArrayList<>();
        text("", options, costs, lines);
        subPlans.forEach(plan -> plan.text("", options, costs, lines));
        return lines;
    }

    private void text(String indent, ExplainOptions options, boolean costs, List<String> lines) {
        lines.add(indent + name + (detail.isEmpty() ? "" : " " + detail)
                + (access.isEmpty() ? "" : " access[" + access + "]") + (costs ? " " + estimate.text() : "")
                + actual(options));
        inputs.forEach(input -> input.text(indent + "  ", options, costs, lines));
    }

    private String actual(ExplainOptions options) {
        if (counts == null || counts.loops() == 0) {
            return counts == null ? "" : " (never executed)";
        }
        return " (rows=" + counts.rows() + " loops=" + counts.loops()
                + (options.timing() ? " time=" + millis(counts.nanos()) + "ms" : "")
                + " bytes=" + counts.peakBytes() + (counts.examined() == 0 ? "" : " examined=" + counts.examined())
                + (counts.cached() == 0 ? "" : " cached=" + counts.cached())
                + (counts.regions() == 0
                        ? ""
                        : " regions=" + counts.regions() + " fragments=" + counts.fragments() + " received="
                                + counts.receivedBytes())
                + ")";
    }

    private void json(ObjectNode into, ExplainOptions options, boolean costs) {
        into.put("Node Type", name).put("Detail", detail);
        if (!access.isEmpty()) {
            into.put("Access Path", access);
        }
        if (costs) {
            estimate.addTo(into);
        }
        if (counts != null) {
            // PostgreSQL's tools multiply by the loops.
            long loops = Math.max(1, counts.loops());
            into.put("Actual Rows", (double) counts.rows() / loops).put("Actual Loops", counts.loops())
                    .put("Peak Memory Bytes", counts.peakBytes())
                    .put("Rows Examined", (double) counts.examined() / loops);
            if (counts.cached() > 0) {
                into.put("Rows Cached", (double) counts.cached() / loops);
            }
            if (counts.regions() > 0) {
                into.put("Regions", counts.regions()).put("Fragments", counts.fragments()).put("Bytes Received",
                        counts.receivedBytes());
            }
            if (options.timing()) {
                into.put("Actual Total Time", millis(counts.nanos() / loops));
            }
        }
        inputs.forEach(input -> input.json(into.withArray("Plans").addObject(), options, costs));
    }

    private static BigDecimal millis(long nanos) {
        return BigDecimal.valueOf(nanos / 1_000, 3);
    }
}
