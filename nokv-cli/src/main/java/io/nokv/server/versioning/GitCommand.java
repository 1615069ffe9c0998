package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.server.project.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs of the user's {@code git} in a directory. */
public record GitCommand(Path directory, Environment environment) {
    /** Returns the output of a command, and fails unless it succeeds. */
    public String run(String... arguments) throws IOException {
        return new String(run("", List.of(arguments)), UTF_8);
    }

    /** Returns the records of a command whose output is separated by NUL characters. */
    public List<String> records(String... arguments) throws IOException {
        return Stream.of(run(arguments).split("\0", -1)).filter(one -> !one.isEmpty()).toList();
    }

    /** Returns those of some absolute paths below the directory that Git ignores. It ignores no file of its index. */
    Set<Path> ignored(List<Path> files) throws IOException {
        // Without the prefix, Git would take a leading colon for the magic of a pathspec.
        String input = files.stream().map(file -> "./" + directory.relativize(file) + "\0")
                .collect(Collectors.joining());
        String output = new String(run(input, List.of("check-ignore", "-z", "--stdin"), Set.of(0, 1)), UTF_8);
        return Stream.of(output.split("\0", -1)).filter(one -> !one.isEmpty())
                .map(one -> directory.resolve(Path.of(one).normalize())).collect(Collectors.toSet());
    }

    /** Runs a command with a standard input. Files replace the pipes, so that neither side can block the other. */
    byte[] run(String input, List<String> arguments) throws IOException {
        return run(input, arguments, Set.of(0));
    }

    private byte[] run(String input, List<String> arguments, Set<Integer> exitCodes) throws IOException {
        Path in = Files.createTempFile("nokv-git", ".in");
        Path errors = Files.createTempFile("nokv-git", ".err");
        try {
            ProcessBuilder git = new ProcessBuilder(
                    Stream.concat(Stream.of("git", "-c", "core.fsmonitor=false"), arguments.stream()).toList())
                    .directory(directory.toFile()).redirectInput(Files.writeString(in, input).toFile())
                    .redirectError(errors.toFile());
            git.environment().putAll(environment.variables());
            Process process = git.start();
            byte[] output;
            try (InputStream stream = process.getInputStream()) {
                output = stream.readAllBytes();
            }
            if (!exitCodes.contains(process.onExit().join().exitValue())) {
                throw new IOException("git " + arguments.getFirst() + " failed in " + directory + ": "
                        + new String(Files.readAllBytes(errors), UTF_8).strip());
            }
            return output;
        } finally {
            Files.delete(in);
            Files.delete(errors);
        }
    }

    /** Returns the texts of blobs by their ids. It omits those that are too large for a pointer. */
    Map<String, String> readSmallBlobs(Collection<String> ids) throws IOException {
        StringBuilder small = new StringBuilder();
        for (String line : new String(run(String.join("\n", ids), List.of("cat-file", "--batch-check")), UTF_8).lines()
                .toList()) {
            String[] fields = line.split(" ", -1);
            if (fields.length != 3) {
                throw new IOException("Git cannot read a pointer: " + line + "; fetch the repository again");
            } else if (Long.parseLong(fields[2]) <= FolderTarget.MAX_BYTES) {
                small.append(fields[0]).append('\n');
            }
        }
        Map<String, String> texts = new HashMap<>();
        byte[] output = run(small.toString(), List.of("cat-file", "--batch"));
        for (int at = 0; at < output.length;) {
            int start = at;
            while (output[at] != '\n') {
                at++;
            }
            String[] header = new String(output, start, at - start, UTF_8).split(" ", -1);
            int size = Integer.parseInt(header[2]);
            texts.put(header[0], new String(output, at + 1, size, UTF_8));
            at += size + 2;
        }
        return texts;
    }

    /** Returns the output of a command that exits with 1 if it finds nothing. */
    String query(String... arguments) throws IOException {
        return new String(run("", List.of(arguments), Set.of(0, 1)), UTF_8).strip();
    }

    /** Returns the command for the top of the work tree. */
    public GitCommand atTop() throws IOException {
        return new GitCommand(directory.resolve(run("rev-parse", "--show-cdup").stripTrailing()).normalize(),
                environment);
    }

    public boolean isInRepository() throws IOException {
        return GitRepository.around(directory) != null;
    }

    /** Returns the commit that a revision names, or null if Git has none. */
    public @Nullable String findCommit(String revision) throws IOException {
        String id = query("rev-parse", "--verify", "--quiet", "--end-of-options", revision + "^{commit}");
        return id.isEmpty() ? null : id;
    }

    /** Returns the pointers that a commit has at and below the directory, by their files. */
    public Map<Path, Pointer> pointersIn(String commit) throws IOException {
        Map<Path, Pointer> pointers = new TreeMap<>();
        for (String entry : records("ls-tree", "-r", "-z", commit)) {
            String[] fields = entry.split("[ \t]", 4);
            if (fields[0].startsWith("100") && TrackedPath.isPointerName(RelativePaths.name(fields[3]))) {
                pointers.put(directory.resolve(fields[3]).normalize(),
                        Pointer.parse(run("cat-file", "blob", fields[2]), fields[3] + " of commit " + commit));
            }
        }
        return pointers;
    }

    /** Returns the texts of a conflicted file in the index: 1 is the ancestor's, 2 ours, and 3 theirs. It is empty without a conflict. */
    public Map<Integer, String> conflictStages(String name) throws IOException {
        Map<Integer, String> stages = new TreeMap<>();
        for (String entry : records("ls-files", "--unmerged", "-z", "--", ":(literal)" + name)) {
            String[] fields = entry.split("[ \t]", 4);
            stages.put(Integer.valueOf(fields[2]), run("cat-file", "blob", fields[1]));
        }
        return stages;
    }
}
