package io.nokv.server.trees;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.XattrName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Makes a tree of everything that a namespace can have, under names that nobody would choose. */
public final class RandomTree {
    private static final List<String> WORDS = List.of("a", "new\nline", "tab\there", "back\\slash", "\\xff",
            "quote\"s'",
            " blank ", "-rf", "*?[glob]", "é€😀", "\u2028", "{\"path\":1}", "NULL", "..a", "\u0001\u007f");

    private final Namespace namespace;
    private final String mount;
    private final RandomGenerator random;
    private final List<Long> directories = new ArrayList<>(List.of(Namespace.ROOT_INODE));
    private final List<Long> files = new ArrayList<>();
    private final Set<String> taken = new HashSet<>();

    private RandomTree(Namespace namespace, String mount, RandomGenerator random) {
        this.namespace = namespace;
        this.mount = mount;
        this.random = random;
    }

    public static void make(Namespace namespace, String mount, RandomGenerator random, int entries) {
        namespace.registerMount(mount);
        RandomTree tree = new RandomTree(namespace, mount, random);
        for (int i = 0; i < entries; i++) {
            tree.add();
        }
        tree.decorate();
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private byte[] bytes(int most) {
        if (random.nextInt(3) == 0) {
            byte[] bytes = new byte[1 + random.nextInt(most)];
            random.nextBytes(bytes);
            return bytes;
        }
        return any(WORDS).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] without(byte[] bytes, char unwanted) {
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = bytes[i] == unwanted ? (byte) 'x' : bytes[i];
        }
        return bytes;
    }

    private FileName name(long parent) {
        while (true) {
            byte[] bytes = without(without(bytes(FileName.MAX_BYTES), '\0'), '/');
            String shown = new String(bytes, StandardCharsets.ISO_8859_1);
            if (!shown.equals(".") && !shown.equals("..") && taken.add(parent + "/" + shown)) {
                return FileName.of(bytes);
            }
        }
    }

    private long time() {
        return switch (random.nextInt(4)) {
            case 0 -> -random.nextLong(Long.MAX_VALUE);
            case 1 -> random.nextLong(Long.MAX_VALUE);
            default -> 1_700_000_000_000_000_000L + random.nextLong(1_000_000_000_000L);
        };
    }

    private void add() {
        long parent = any(directories);
        FileName name = name(parent);
        if (!files.isEmpty() && random.nextInt(5) == 0) {
            namespace.apply(new Mutation.Link(mount, any(files), parent, name), null);
            return;
        }
        FileType type = random.nextInt(3) == 0 ? FileType.DIRECTORY : any(List.of(FileType.values()));
        byte[] target = type == FileType.SYMLINK ? without(bytes(4_000), '\0') : null;
        boolean device = type == FileType.CHAR_DEVICE || type == FileType.BLOCK_DEVICE;
        long size = type == FileType.FILE ? random.nextLong(1L << random.nextInt(1, 50)) : 0;
        Entry made = namespace.apply(new Mutation.Create(mount, parent, name, new NewInode(type, random.nextInt(010000),
                random.nextInt(), random.nextInt(), target == null ? size : target.length,
                device ? random.nextInt(1 << 20) : 0, new NewInode.Times(time(), time(), time()), target)
                .withFacts(facts(type))), null)
                .entry();
        (type == FileType.DIRECTORY ? directories : files).add(made.inode());
    }

    private SourceFacts facts(FileType type) {
        List<String> names = List.of("", "root", "1000", "domain users", "zoë \\x41 \"q\"");
        return random.nextBoolean()
                ? SourceFacts.NONE
                : new SourceFacts(random.nextBoolean() ? random.nextLong(1L << 40) : random.nextInt(2) - 1,
                        names.get(random.nextInt(names.size())), names.get(random.nextInt(names.size())),
                        random.nextLong(), random.nextBoolean() ? time() : 0)
                        .withLinkCount(type == FileType.DIRECTORY ? 0 : random.nextInt(4))
                        .withLacksAtime(type != FileType.DIRECTORY && random.nextInt(4) == 0);
    }

    private void decorate() {
        for (int i = 0; i < directories.size(); i++) {
            long inode = random.nextBoolean() || files.isEmpty() ? any(directories) : any(files);
            namespace.apply(new Mutation.SetXattr(mount, inode, XattrName.of("user." + i), bytes(300),
                    Mutation.XattrMode.ANY), null);
        }
        namespace.setQuota(mount, any(directories), Long.MAX_VALUE - random.nextInt(9), 1_000_000);
        for (long directory : directories) {
            namespace.apply(new Mutation.SetAttr(mount, directory, null, null, null, null, time(), time(), time()),
                    null);
        }
    }
}
