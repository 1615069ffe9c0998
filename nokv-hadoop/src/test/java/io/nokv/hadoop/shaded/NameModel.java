package io.nokv.hadoop.shaded;

import static io.nokv.hadoop.shaded.NameCall.DONE;
import static io.nokv.hadoop.shaded.NameCall.EXISTS;
import static io.nokv.hadoop.shaded.NameCall.MISSING;

import io.nokv.hadoop.shaded.NameCall.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The expected state of two directories with a few files, and the source of random calls on them. The directories rotate among three names. */
final class NameModel {
    /** A file that never leaves its directory, because S3 deletes a directory with its last object. */
    private static final String KEEP = "keep";
    private static final List<String> NAMES = List.of("a", "b");

    /** An inode. The headers are null unless S3 has set them. */
    private static final class File {
        String bytes;
        String protection;
        String label;
        /** The value of the headers that describe the bytes. */
        String description;

        File(String protection, NameCall write, NameCall.Client client) {
            this.protection = protection;
            bytes = write.argument();
            label = client.isS3() ? write.tag() : null;
            description = label;
        }

        void setBytes(String changed) {
            description = changed.equals(bytes) ? description : null;
            bytes = changed;
        }
    }

    /** The files by each of their paths. Links share the object. */
    private final Map<String, File> files = new TreeMap<>();
    private final List<String> directories = new ArrayList<>(List.of("d", "e"));
    private final Random random;
    private final int fuseMode;
    private String freeDirectory = "f";
    private int writes;

    /** @param fuseMode the mode of a file that this process creates, which depends on its umask */
    NameModel(Random random, int fuseMode) {
        this.fuseMode = fuseMode;
        this.random = random;
    }

    static String abbreviated(String text) {
        return text.length() <= 40 ? text : text.substring(0, 20) + "... (" + text.length() + " bytes)";
    }

    /** Returns the calls that create the directories, for a client that creates missing parents. */
    List<NameCall> setUp() {
        return directories.stream().map(directory -> new NameCall(Action.WRITE, directory + "/" + KEEP, KEEP)).toList();
    }

    /** Returns a read of every name. */
    List<NameCall> readAll() {
        return directories.stream()
                .flatMap(directory -> NAMES.stream().map(name -> new NameCall(Action.READ, directory + "/" + name, "")))
                .toList();
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a path in an existing directory. */
    String anyPath() {
        return pick(directories) + "/" + pick(NAMES);
    }

    /** Returns unique bytes. Some exceed the limit of inline data, and a page. */
    String newBytes() {
        String word = ++writes + ";";
        return word.repeat(1 + random.nextInt(random.nextInt(4) == 0 ? 10_000 / word.length() : 3));
    }

    /** Returns a random call on a path. A new name is always in an existing directory, because only some clients create parents. */
    NameCall next(Action action, String source) {
        String parent = source.substring(0, source.indexOf('/'));
        String target = anyPath();
        return switch (action) {
            case READ, UNLINK, HOLD, STAT, HEAD -> new NameCall(action, source, "");
            case PROTECT -> new NameCall(action, source, pick(List.of("600 0", "640 54321", "755 54322")));
            case LIST -> new NameCall(action, parent, "");
            case WRITE, CREATE -> new NameCall(action, directories.contains(parent) ? source : target, newBytes());
            case APPEND -> new NameCall(action, source, newBytes());
            case TRUNCATE -> new NameCall(action, source,
                    Integer.toString(
                            files.containsKey(source) ? random.nextInt(files.get(source).bytes.length() + 1) : 0));
            case LINK -> new NameCall(action, source, target);
            case RENAME -> source.equals(target)
                    ? new NameCall(action, parent, freeDirectory)
                    : new NameCall(action, source, target);
        };
    }

    /** Applies a call, and returns the result that the client must get. */
    String apply(NameCall call, NameCall.Client client) {
        String name = call.name();
        String argument = call.argument();
        File file = files.get(name);
        if (file == null) {
            return applyWithoutFile(call, client);
        }
        switch (call.action()) {
            case READ, HOLD -> {
                return file.bytes;
            }
            case STAT -> {
                return file.protection;
            }
            case HEAD -> {
                return file.label + " " + file.description + " " + file.description;
            }
            case PROTECT -> file.protection = argument;
            case LIST -> throw new IllegalArgumentException(name + " is not a directory");
            case CREATE -> {
                return EXISTS;
            }
            case WRITE -> {
                if (client.replacesFiles()) {
                    files.put(name, new File(file.protection, call, client));
                } else {
                    file.setBytes(argument);
                }
            }
            case APPEND -> file.setBytes(file.bytes + argument);
            case TRUNCATE -> file.setBytes(file.bytes.substring(0, Integer.parseInt(argument)));
            case LINK -> {
                return files.putIfAbsent(argument, file) == null ? DONE : EXISTS;
            }
            case RENAME -> {
                // A rename between two links of one file does nothing, except in Hadoop.
                if (files.put(argument, file) != file || client.name().equals("hadoop")) {
                    files.remove(name);
                }
            }
            case UNLINK -> files.remove(name);
        }
        return DONE;
    }

    private String applyWithoutFile(NameCall call, NameCall.Client client) {
        if (call.action() == Action.WRITE || call.action() == Action.CREATE) {
            int mode = client.name().equals("fuse") ? fuseMode : 0644;
            files.put(call.name(), new File(Integer.toOctalString(mode) + " 0", call, client));
            return DONE;
        }
        if (!directories.contains(call.name())) {
            return MISSING;
        }
        String prefix = call.name() + "/";
        List<String> paths = files.keySet().stream().filter(path -> path.startsWith(prefix)).toList();
        if (call.action() == Action.LIST) {
            return paths.stream().map(path -> path.substring(prefix.length())).collect(Collectors.joining(" "));
        }
        paths.forEach(path -> files.put(call.argument() + "/" + path.substring(prefix.length()), files.remove(path)));
        directories.set(directories.indexOf(call.name()), call.argument());
        freeDirectory = call.name();
        return DONE;
    }
}
