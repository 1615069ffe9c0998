package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * One mount of a database somewhere, which several ways lead to, and {@link ModelFs} get the same changes one after the other, each through another
 * way, and must give the same answers. The time is the database's own, so times are not compared.
 */
public final class BesideModel {
    private static final int PAGE = 100;

    private final List<? extends Namespace> ways;
    private final String mount;
    private final Entropy entropy;
    private final RandomMutations mutations;
    private final ModelFs model = ModelFs.of(0);

    /** @param mount has nothing in it yet */
    public BesideModel(List<? extends Namespace> ways, String mount, Entropy entropy) {
        this.ways = ways;
        this.mount = mount;
        this.entropy = entropy;
        this.mutations = new RandomMutations(entropy, mount);
    }

    /** Makes so many changes; after each, something is read through another way. */
    public void change(int count) {
        for (int i = 0; i < count; i++) {
            change(mutations.next(model.size()));
            long directory = mutations.directory();
            assertEquals(expected(directory), found(directory), () -> "directory " + directory);
        }
    }

    private Namespace any() {
        return ways.get(entropy.nextInt(ways.size()));
    }

    private void change(Mutation mutation) {
        RequestId id = new RequestId(entropy.nextLong(), entropy.nextLong());
        Object answer = outcome(() -> any().apply(mutation, id));
        long made = answer instanceof MutationResult result && result.entry() != null ? result.entry().inode() : 0;
        ModelFs.Outcome wanted = model.apply(mutation, 0, () -> made);
        assertEquals(wanted.refused() != null ? wanted.refused() : text(wanted.result()),
                answer instanceof MutationResult result ? text(result) : answer, mutation::toString);
        if (answer instanceof MutationResult first) {
            assertEquals(first.version(), any().apply(mutation, id).version(),
                    () -> "the same answer again: " + mutation);
            if (mutation instanceof Mutation.Create) {
                mutations.made(made, first.entry().attributes().isDirectory());
            }
        }
    }

    /** Compares all that is there. */
    public void compare() {
        for (Namespace way : ways) {
            List<Entry> all = new ArrayList<>();
            walk(way, Namespace.ROOT_INODE, all);
            assertEquals(texts(model.walk(Namespace.ROOT_INODE)), texts(all));
            ModelFs.Used used = model.used(Namespace.ROOT_INODE);
            assertEquals(used.bytes(), way.quota(mount, Namespace.ROOT_INODE).usedBytes());
            assertEquals(used.inodes(), way.quota(mount, Namespace.ROOT_INODE).usedInodes());
        }
    }

    private void walk(Namespace way, long directory, List<Entry> all) {
        for (Entry entry : list(way, directory)) {
            all.add(entry);
            if (entry.attributes().isDirectory()) {
                walk(way, entry.inode(), all);
            }
        }
    }

    private List<Entry> list(Namespace way, long directory) {
        List<Entry> all = new ArrayList<>();
        FileName after = null;
        do {
            DirPage page = way.readDirPlus(mount, directory, after, PAGE, 0);
            all.addAll(page.entries());
            after = page.next();
        } while (after != null);
        return all;
    }

    private Object expected(long directory) {
        Reason refusal = model.directoryRefusal(directory);
        return refusal != null ? refusal : texts(model.list(directory));
    }

    private Object found(long directory) {
        return outcome(() -> texts(list(any(), directory)));
    }

    private static Object outcome(Supplier<Object> question) {
        try {
            return question.get();
        } catch (NamespaceException e) {
            return e.reason();
        }
    }

    private static List<String> texts(List<Entry> entries) {
        return entries.stream().map(entry -> timeless(Shape.of(entry))).toList();
    }

    private static String text(MutationResult result) {
        return timeless(Shape.of(result));
    }

    private static String timeless(String text) {
        // Allowed: server-times
        return text.replaceAll(" a-?\\d+ m-?\\d+ c-?\\d+ b-?\\d+", "");
    }
}
