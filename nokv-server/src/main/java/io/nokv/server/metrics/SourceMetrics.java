package io.nokv.server.metrics;

import io.nokv.fsmeta.api.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The state of the directories that follow a source. */
final class SourceMetrics {
    private record Followed(String mount, Source source) {}

    private final List<Followed> all = new ArrayList<>();

    /** @param mount the label of the mount */
    void add(String mount, List<Source> sources) {
        sources.forEach(source -> all.add(new Followed(mount, source)));
    }

    void write(Exposition out, long nowMillis) {
        write(out, "nokv_source_active", "Whether a source has an active follower.", _ -> true,
                source -> source.isActive() ? 1 : 0);
        write(out, "nokv_source_problem", "Whether the follower of a source reports a problem.", _ -> true,
                source -> source.problem().isEmpty() ? 0 : 1);
        write(out, "nokv_source_open_problems", "Number of problems that the follower of a source lists.", _ -> true,
                source -> source.problems().size());
        write(out, "nokv_source_rejected_events_total", "Events that the followers of a source have rejected.",
                source -> source.health().rejectedEvents() >= 0, source -> source.health().rejectedEvents());
        write(out, "nokv_source_repaired_entries", "Entries that the last comparison created, updated or deleted.",
                source -> source.health().repairedEntries() >= 0, source -> source.health().repairedEntries());
        write(out, "nokv_source_event_age_seconds", "Time since the last event. Absent before the first.",
                source -> source.health().lastEventAtMillis() != 0,
                source -> Math.max(0, nowMillis - source.health().lastEventAtMillis()) / 1_000);
        write(out, "nokv_source_lag_seconds",
                "Time since the follower had applied every reported change. Absent before it first had.",
                source -> source.caughtUpAtMillis() != 0,
                source -> Math.max(0, nowMillis - source.caughtUpAtMillis()) / 1_000);
        write(out, "nokv_source_comparison_age_seconds",
                "Time since the start of the last complete comparison. Absent before the first.",
                source -> source.comparedAtMillis() != 0,
                source -> Math.max(0, nowMillis - source.comparedAtMillis()) / 1_000);
    }

    private void write(Exposition out, String name, String help, Predicate<Source> has, ToLongFunction<Source> value) {
        out.metric(name, name.endsWith("_total") ? "counter" : "gauge", help);
        all.stream().filter(each -> has.test(each.source))
                .forEach(each -> out.sample((double) value.applyAsLong(each.source),
                        "mount", each.mount, "directory", String.valueOf(each.source.directory())));
    }
}
