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
        write(out, Metric.SOURCE_ACTIVE, _ -> true,
                source -> source.isActive() ? 1 : 0);
        write(out, Metric.SOURCE_PROBLEM, _ -> true,
                source -> source.problem().isEmpty() ? 0 : 1);
        write(out, Metric.SOURCE_OPEN_PROBLEMS, _ -> true,
                source -> source.problems().size());
        write(out, Metric.SOURCE_REJECTED_EVENTS_TOTAL,
                source -> source.health().rejectedEvents() >= 0, source -> source.health().rejectedEvents());
        write(out, Metric.SOURCE_REPAIRED_ENTRIES,
                source -> source.health().repairedEntries() >= 0, source -> source.health().repairedEntries());
        write(out, Metric.SOURCE_EVENT_AGE_SECONDS,
                source -> source.health().lastEventAtMillis() != 0,
                source -> Math.max(0, nowMillis - source.health().lastEventAtMillis()) / 1_000);
        write(out, Metric.SOURCE_LAG_SECONDS,
                source -> source.caughtUpAtMillis() != 0,
                source -> Math.max(0, nowMillis - source.caughtUpAtMillis()) / 1_000);
        write(out, Metric.SOURCE_COMPARISON_AGE_SECONDS,
                source -> source.comparedAtMillis() != 0,
                source -> Math.max(0, nowMillis - source.comparedAtMillis()) / 1_000);
    }

    private void write(Exposition out, Metric metric, Predicate<Source> has, ToLongFunction<Source> value) {
        out.metric(metric);
        all.stream().filter(each -> has.test(each.source))
                .forEach(each -> out.sample((double) value.applyAsLong(each.source),
                        "mount", each.mount, "directory", String.valueOf(each.source.directory())));
    }
}
