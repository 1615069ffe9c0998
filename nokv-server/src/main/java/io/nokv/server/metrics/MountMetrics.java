package io.nokv.server.metrics;

import io.nokv.fsmeta.api.DetachedObject;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotSchedule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** What mounts use, and may use. */
public final class MountMetrics {
    private interface Amount {
        long of(Quota quota);
    }

    private record Used(String mount, Quota quota) {}

    private MountMetrics() {}

    /** @param names whether mounts have their names; else they are numbered as they were registered */
    public static String text(LocalNamespace namespace, boolean names) {
        List<Mount> mounts = namespace.mounts().stream()
                .sorted(Comparator.comparingLong(Mount::registeredAtMillis).thenComparing(Mount::name)).toList();
        List<Used> all = new ArrayList<>();
        SourceMetrics sources = new SourceMetrics();
        Map<String, List<JournalConsumer>> consumers = new LinkedHashMap<>();
        Map<String, JournalInfo> journals = new LinkedHashMap<>();
        Map<String, List<SnapshotSchedule>> schedules = new LinkedHashMap<>();
        Map<String, List<DetachedObject>> detached = new LinkedHashMap<>();
        for (int i = 0; i < mounts.size(); i++) {
            Mount mount = mounts.get(i);
            String label = names ? mount.name() : String.valueOf(i + 1);
            try {
                JournalInfo journal = namespace.journals().find(mount.name());
                if (journal != null) {
                    journals.put(label, journal);
                    consumers.put(label, namespace.journals().consumers(mount.name()));
                }
                if (mount.state() == Mount.State.ACTIVE) {
                    all.add(new Used(label,
                            namespace.quota(mount.name(), Namespace.ROOT_INODE)));
                    sources.add(all.getLast().mount, namespace.sources().list(mount.name(), 0));
                    schedules.put(label, namespace.snapshotSchedules(mount.name()));
                    detached.put(label, namespace.detachedObjects(mount.name()));
                }
            } catch (NamespaceException e) {
                // A mount with a lost region must not hide the other mounts.
                if (e.reason() != Reason.OVERLOADED) {
                    throw e;
                }
            }
        }
        Exposition out = new Exposition();
        add(out, Metric.MOUNT_USED_BYTES, all, Quota::usedBytes);
        add(out, Metric.MOUNT_USED_INODES, all, Quota::usedInodes);
        add(out, Metric.MOUNT_LIMIT_BYTES,
                all.stream().filter(used -> used.quota.limitBytes() > 0).toList(), Quota::limitBytes);
        add(out, Metric.MOUNT_LIMIT_INODES,
                all.stream().filter(used -> used.quota.limitInodes() > 0).toList(), Quota::limitInodes);
        sources.write(out, System.currentTimeMillis());
        out.metric(Metric.SNAPSHOT_SCHEDULE_PAUSED);
        schedules.forEach(
                (mount, ofMount) -> ofMount.forEach(schedule -> out.sample(schedule.problem().isEmpty() ? 0 : 1,
                        "mount", mount, "directory", String.valueOf(schedule.rootInode()))));
        out.metric(Metric.REPLACED_DIRECTORIES);
        detached.forEach((mount, objects) -> {
            for (OwnedKind kind : DetachedObject.KINDS) {
                out.sample(
                        (double) objects.stream().filter(one -> one.kind() == kind && one.replacement() != 0)
                                .map(DetachedObject::replacement).distinct().count(),
                        "mount", mount, "kind", kind.name().toLowerCase(Locale.ROOT));
            }
        });
        out.metric(Metric.JOURNAL_USED_BYTES);
        journals.forEach((mount, journal) -> out.sample(journal.bytes(), "mount", mount));
        addConsumers(out, Metric.CONSUMER_LAG_SECONDS, consumers,
                names,
                consumer -> consumer.lagMillis() / 1e3);
        addConsumers(out, Metric.CONSUMER_EXPIRED,
                consumers, names, consumer -> consumer.expired() ? 1 : 0);
        addConsumers(out, Metric.CONSUMER_SET_ASIDE, consumers,
                names, JournalConsumer::setAside);
        addConsumers(out, Metric.CONSUMER_DIRECTORY_GONE,
                consumers, names, consumer -> consumer.directoryGone() ? 1 : 0);
        addConsumers(out, Metric.CONSUMER_FAILING,
                consumers, names, consumer -> consumer.failures().error().isEmpty() ? 0 : 1);
        return out.toString();
    }

    private static void addConsumers(Exposition out, Metric metric,
            Map<String, List<JournalConsumer>> byMount,
            boolean names, ToDoubleFunction<JournalConsumer> value) {
        out.metric(metric);
        byMount.forEach((mount, consumers) -> {
            for (int i = 0; i < consumers.size(); i++) {
                out.sample(value.applyAsDouble(consumers.get(i)), "mount", mount, "consumer",
                        names ? consumers.get(i).name() : String.valueOf(i + 1));
            }
        });
    }

    private static void add(Exposition out, Metric metric, List<Used> all, Amount amount) {
        out.metric(metric);
        all.forEach(used -> out.sample(amount.of(used.quota), "mount", used.mount));
    }
}
