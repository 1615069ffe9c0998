package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.RetryPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** DeleteObject and DeleteObjects in one bucket. Both also remove the implied directories that they leave empty. */
final class Deletions {
    private static final int MAX_KEYS = 1_000;
    /** A batch ends when its paths, with those of the directories, have reached one of these limits. */
    private static final int MAX_BATCH_STEPS = 3_000;
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final Objects objects;
    private final String mount;
    private final String bucket;

    Deletions(Objects objects, String bucket) {
        this.objects = objects;
        this.mount = objects.mount;
        this.bucket = bucket;
    }

    /** Removes an object, if there is one. */
    void delete(String key, Preconditions conditions) {
        ObjectKey name = ObjectKey.of(key);
        EntryPath path = name.path(bucket);
        try {
            List<XattrName> metadata = name.isFolder() ? metadataOfFolder(path) : List.of();
            objects.transact(bucket, name, conditions, steps -> {
                // A recursive delete sends the key of each empty directory. It may remove a marker with its metadata, but no protection.
                metadata.forEach(xattr -> steps
                        .add(Change.of(new Mutation.RemoveXattr(mount, 0, xattr)).at(path).allowingFailure()));
                steps.add(name.isFolder()
                        ? Change.removeDir(mount, path).ifImplied(Objects.DIRECTORY)
                        : Change.unlink(mount, path));
                steps.addAll(removalsOfParents(List.of(name)));
            });
        } catch (NamespaceException e) {
            // The directory is not implied.
            if (name.isFolder() && e.reason() == Reason.CONDITION_FAILED) {
                return;
            }
            if (meansAbsent(e.reason())) {
                objects.requireBucket(bucket, 0);
            }
            requireAbsent(key, e);
        }
    }

    /** A folder with objects stays. S3 would remove its marker object, and there is none. */
    private static boolean meansAbsent(Reason reason) {
        return reason == Reason.NOT_FOUND || reason == Reason.NOT_A_DIRECTORY || reason == Reason.IS_A_DIRECTORY
                || reason == Reason.NOT_EMPTY;
    }

    /** Throws unless a removal has failed because the key has no object. */
    private void requireAbsent(String key, NamespaceException failure) {
        if (!meansAbsent(failure.reason())) {
            throw Objects.translate(failure, S3Error.INTERNAL_ERROR);
        } else if (failure.reason() == Reason.NOT_A_DIRECTORY) {
            objects.requireNotBehindSymlink(bucket, key);
        } else if (failure.reason() == Reason.NOT_FOUND && objects.isConfined()) {
            objects.requireWritable(bucket, key); // The object may exist, and be hidden from the user.
        }
    }

    private List<XattrName> metadataOfFolder(EntryPath path) {
        StoredObject folder = objects.stat(path, 0);
        return folder == null ? List.of() : StoredObject.metadataNames(folder.xattrs());
    }

    /** Returns the steps that remove the empty, implied directories above keys, the deepest first. */
    List<Change> removalsOfParents(Collection<ObjectKey> keys) {
        Set<ObjectKey> parents = new LinkedHashSet<>();
        keys.forEach(key -> addParents(key, parents));
        return parents.stream().sorted(Comparator.comparingInt(parent -> -parent.names().size()))
                .map(parent -> Change.removeDir(mount, parent.path(bucket)).ifImplied(Objects.DIRECTORY)
                        .allowingFailure())
                .toList();
    }

    /** Returns the number of directories that were not in the set. */
    private static int addParents(ObjectKey key, Set<ObjectKey> parents) {
        int length = key.names().size() - 1;
        while (length > 0 && parents.add(new ObjectKey(key.names().subList(0, length), true))) {
            length--;
        }
        return key.names().size() - 1 - length;
    }

    /** Runs DeleteObjects. Folders and keys with conditions need a read, so each has its own transaction after the batches. */
    Xml deleteAll(XmlElement delete) {
        delete.requireChildren(Set.of("Object", "Quiet")::contains);
        List<Item> items = delete.all("Object").stream().map(Item::new).toList();
        if (items.isEmpty() || items.size() > MAX_KEYS) {
            throw S3Error.MALFORMED_XML
                    .because("DeleteObjects takes 1 to " + MAX_KEYS + " objects, not " + items.size());
        }
        objects.requireBucket(bucket, 0);
        Map<Boolean, List<Item>> byBatching = items.stream().filter(item -> item.error == null)
                .collect(Collectors
                        .partitioningBy(item -> !item.name().isFolder() && item.conditions.equals(Preconditions.NONE)));
        deleteInBatches(byBatching.getOrDefault(true, List.of()));
        byBatching.getOrDefault(false, List.of()).forEach(this::deleteAlone);
        boolean isQuiet = Boolean.parseBoolean(String.valueOf(delete.textOf("Quiet")).strip());
        Xml xml = Xml.of("DeleteResult");
        for (Item item : items) {
            if (item.error != null) {
                xml.open("Error").put("Key", item.key).put("Code", item.error.error().code)
                        .put("Message", item.error.getMessage()).close("Error");
            } else if (!isQuiet) {
                xml.open("Deleted").put("Key", item.key).close("Deleted");
            }
        }
        return xml.close("DeleteResult");
    }

    private void deleteAlone(Item item) {
        item.attempt(() -> delete(item.key, item.conditions));
    }

    private void deleteInBatches(List<Item> items) {
        for (int from = 0; from < items.size();) {
            Set<ObjectKey> parents = new HashSet<>();
            int to = from;
            for (long bytes = 0; to < items.size() && bytes < MAX_BATCH_BYTES
                    && to - from + parents.size() < MAX_BATCH_STEPS; to++) {
                ObjectKey name = items.get(to).name();
                bytes += (1L + addParents(name, parents)) * (bucket.length() + name.relativePath().length);
            }
            List<Item> batch = items.subList(from, to);
            try {
                deleteBatch(batch);
            } catch (NamespaceException e) {
                if (e.reason() == Reason.TOO_LARGE || e.reason() == Reason.PATH_TOO_LONG) {
                    batch.forEach(this::deleteAlone);
                } else {
                    batch.forEach(item -> item.error = Objects.translate(e, S3Error.INTERNAL_ERROR));
                }
            }
            from = to;
        }
    }

    /** Takes one commit if every key can be removed. Otherwise the directories follow in a second, because a missing key must not remove a folder marker. */
    private void deleteBatch(List<Item> batch) {
        List<Change> unlinks = batch.stream().map(item -> Change.unlink(mount, item.name().path(bucket))).toList();
        List<Change> steps = new ArrayList<>(unlinks);
        steps.addAll(removalsOfParents(batch.stream().map(Item::name).toList()));
        try {
            objects.namespace.transact(steps, null);
            return;
        } catch (NamespaceException e) {
            if (RetryPolicy.isTemporary(e.reason())) {
                throw e;
            }
        }
        List<MutationResult> results = objects.namespace
                .transact(unlinks.stream().map(Change::allowingFailure).toList(), null);
        List<ObjectKey> removed = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Item item = batch.get(i);
            MutationResult.Refusal refusal = results.get(i).refusal();
            if (refusal == null) {
                removed.add(item.name());
            } else {
                item.attempt(
                        () -> requireAbsent(item.key, new NamespaceException(refusal.reason(), refusal.message())));
            }
        }
        List<Change> parents = removalsOfParents(removed);
        if (!parents.isEmpty()) {
            objects.namespace.transact(parents, null);
        }
    }

    /** One key of DeleteObjects, with its result. */
    private static final class Item {
        final String key;
        Preconditions conditions = Preconditions.NONE;
        @Nullable
        S3Exception error;
        private @Nullable ObjectKey name;

        Item(XmlElement object) {
            String text = object.textOf("Key");
            key = text == null ? "" : text;
            attempt(() -> {
                object.requireChildren(Set.of("Key", "VersionId", "ETag", "Size", "LastModifiedTime")::contains);
                ObjectCalls.requireLatest(Request.version(object.textOf("VersionId")));
                conditions = Preconditions.of(object);
                name = ObjectKey.of(key);
            });
        }

        ObjectKey name() {
            return java.util.Objects.requireNonNull(name);
        }

        void attempt(Runnable step) {
            try {
                step.run();
            } catch (S3Exception e) {
                error = e;
            } catch (NamespaceException e) {
                error = Objects.translate(e, S3Error.INTERNAL_ERROR);
            }
        }
    }
}
