package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.LocalFile;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.load.input.InputEnd;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFile;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens the arguments of {@code nokv load}: files, folders of part files, standard input, S3 objects and the manifests of inventories. */
public final class ListFiles {
    private static final String S3 = "s3://";
    /** The names that Spark, Arrow, DuckDB and Hive give to the files of a table. */
    private static final Pattern PART_NAME = Pattern.compile("(?is)part-.*|[^._].*\\.parquet|\\d{6}_\\d+");
    private static final Pattern SHARD_NAME = Pattern.compile("(.*)-\\d{1,9}-of-(\\d{1,9})\\b.*");
    private static final Pattern CHECKSUM_NAME = Pattern.compile("\\.(part-.*)\\.crc");
    private static final String NULL_PARTITION = "__HIVE_DEFAULT_PARTITION__";

    /** A file, with the names and values of the partitions that contain it. */
    private record Part(String name, Map<String, String> partitions) {}

    private final ListReader reader;
    private final TemporarySpace scratch;
    private final InputStream standardInput;
    private final ObjectStore objects;

    public ListFiles(ListReader reader, TemporarySpace scratch, InputStream standardInput, ObjectStore objects) {
        this.reader = reader;
        this.scratch = scratch;
        this.standardInput = standardInput;
        this.objects = objects;
    }

    /** Fails if a local file is missing. Call it before a database is created for nothing. */
    public static void requireReadable(List<String> arguments) {
        arguments.forEach(argument -> expand(argument, _ -> {}));
    }

    /** Reads all files. It throws {@link InputException} if one cannot be read to its end. */
    public void read(List<String> arguments, InputOptions options) {
        List<Part> files = arguments.stream().flatMap(argument -> expand(argument, reader::addShortfall).stream())
                .toList();
        for (Part file : files) {
            long before = reader.records();
            read(file, files.size() == 1 ? "" : file.name, options, null);
            // Spark writes an empty part for an empty partition.
            if (reader.records() == before
                    && !PART_NAME.matcher(file.name.substring(file.name.lastIndexOf('/') + 1)).matches()) {
                reader.addShortfall(file.name + " has no rows");
            }
        }
    }

    /** Returns the files of a folder as Spark or Hive write it, without markers and checksums. */
    private static List<Part> expand(String argument, Consumer<String> shortfalls) {
        if (argument.equals("-") || argument.startsWith(S3)) {
            return new ArrayList<>(List.of(new Part(argument, Map.of())));
        }
        Path path = Path.of(argument);
        if (!Files.isReadable(path)) {
            throw new InputException(argument + " does not exist or cannot be read");
        }
        if (!Files.isDirectory(path)) {
            return new ArrayList<>(List.of(new Part(argument, Map.of())));
        }
        List<Part> parts = new ArrayList<>();
        try {
            if (!addParts(path, Map.of(), parts, shortfalls) || parts.isEmpty()) {
                throw new InputException(argument
                        + " is a directory, but does not consist of part-* or *.parquet files and of partitions such as"
                        + " split=train; name the files, or use nokv import for a directory tree");
            }
        } catch (IOException e) {
            throw new InputException("cannot list " + argument + ": " + e.getMessage(), e);
        }
        if (parts.stream().anyMatch(part -> !part.partitions.isEmpty()) && Files.exists(path.resolve("_delta_log"))) {
            throw new InputException(argument
                    + " is a Delta table, whose files include deleted rows; export the table as Parquet first");
        }
        return parts;
    }

    /** Adds the files of a folder and of its partitions. Returns false if it contains anything else. */
    private static boolean addParts(Path folder, Map<String, String> partitions, List<Part> parts,
            Consumer<String> shortfalls) throws IOException {
        List<Path> children;
        try (Stream<Path> listing = Files.list(folder)) {
            children = listing.sorted().toList();
        }
        findMissingParts(children, shortfalls);
        for (Path child : children) {
            String name = String.valueOf(child.getFileName());
            int equals = name.indexOf('=');
            if (equals > 0 && !name.startsWith(".") && Files.isDirectory(child)) {
                Map<String, String> nested = new LinkedHashMap<>(partitions);
                String value = unescape(name.substring(equals + 1));
                if (nested.put(unescape(name.substring(0, equals)), value.equals(NULL_PARTITION) ? "" : value) != null
                        || !addParts(child, nested, parts, shortfalls)) {
                    return false;
                }
            } else if (Files.isRegularFile(child) && PART_NAME.matcher(name).matches()) {
                parts.add(new Part(child.toString(), partitions));
            } else if (!name.startsWith(".") && !name.startsWith("_")) {
                return false;
            }
        }
        return true;
    }

    /** Reports the entries of a folder that show that it lacks parts. */
    private static void findMissingParts(List<Path> children, Consumer<String> shortfalls) {
        Map<String, Integer> missingShards = new LinkedHashMap<>();
        for (Path child : children) {
            String name = String.valueOf(child.getFileName());
            Matcher checksum = CHECKSUM_NAME.matcher(name);
            Matcher shard = SHARD_NAME.matcher(name);
            if (name.equals("_temporary") || name.startsWith(".spark-staging-")) {
                shortfalls.accept(child + " shows that the job has not finished");
            } else if (checksum.matches() && !Files.exists(child.resolveSibling(checksum.group(1)))) {
                shortfalls.accept("the part for the checksum file " + child + " is missing");
            } else if (shard.matches() && PART_NAME.matcher(name).matches()) {
                missingShards.merge(shard.group(1) + "-*-of-" + shard.group(2), Integer.parseInt(shard.group(2)) - 1,
                        (missing, _) -> missing - 1);
            }
        }
        missingShards.values().removeIf(missing -> missing <= 0);
        missingShards.forEach(
                (names, missing) -> shortfalls.accept("the folder lacks " + missing + " of the files " + names));
    }

    /** Decodes the escapes such as %2F in the name of a partition. A plus sign stands for itself. */
    private static String unescape(String text) {
        return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
    }

    /**
     * @param label the name of the file in messages, or empty
     * @param listed the manifest's description of the file, or null
     */
    private void read(Part part, String label, InputOptions options, InventoryManifest.@Nullable DataFile listed) {
        String name = part.name;
        InventoryManifest manifest;
        try (VfsFile file = randomAccess(name); InputFile input = new InputFile(stream(name, file, listed))) {
            if (listed != null || !input.isInventoryManifest()) {
                reader.read(input.rows(name, file, options, ListReader.knownColumns(options), scratch), label, options,
                        part.partitions);
                return;
            }
            manifest = InventoryManifest.read(input.stream());
        } catch (IOException e) {
            throw new InputException("cannot read " + name + ": " + e.getMessage(), e);
        } catch (InputException e) {
            throw label.isEmpty() ? e : new InputException(label + ": " + e.getMessage(), e);
        }
        if (options.format() == InputFormat.AUTO) {
            reader.reportFormat(manifest.format());
        }
        long before = reader.records();
        for (InventoryManifest.DataFile data : manifest.files()) {
            String location = name.startsWith(S3)
                    ? manifest.addressOf(data, name)
                    : data.findNear(Path.of(name)).toString();
            read(new Part(location, Map.of()), data.name(), manifest.dataOptions(options), data);
        }
        reader.addShortfall(InputEnd.shortfall(manifest.records(), reader.records() - before));
    }

    /** Returns the file, or null for a pipe. An object is downloaded first, so that a slow load does not hold its connection open. */
    private @Nullable VfsFile randomAccess(String name) throws IOException {
        if (name.startsWith(S3)) {
            try (InputStream object = objects.open(name)) {
                return scratch.copy(object);
            }
        }
        return name.equals("-") || !Files.isRegularFile(Path.of(name)) ? null : LocalFile.open(Path.of(name));
    }

    private InputStream stream(String name, @Nullable VfsFile file, InventoryManifest.@Nullable DataFile listed)
            throws IOException {
        if (file == null) {
            return name.equals("-") ? standardInput : new FileInputStream(name);
        }
        if (listed != null) {
            listed.verify(file);
        }
        return VfsIo.inputStream(file);
    }
}
