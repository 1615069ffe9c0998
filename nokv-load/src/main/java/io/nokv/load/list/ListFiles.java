package io.nokv.load.list;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.LocalFile;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFile;
import io.nokv.load.input.InputOptions;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens the arguments of {@code nokv load}: files, folders of part files, standard input, S3 objects and the manifests of S3 Inventories. */
public final class ListFiles {
    private static final String S3 = "s3://";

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
        arguments.forEach(ListFiles::expand);
    }

    /** Reads all files. It throws {@link InputException} if one cannot be read to its end. */
    public void read(List<String> arguments, InputOptions options) {
        List<String> files = arguments.stream().flatMap(argument -> expand(argument).stream()).toList();
        for (String file : files) {
            read(file, files.size() == 1 ? "" : file, options, null);
        }
    }

    /** Returns the files of a folder as Spark or Hive write it, without markers and checksums. */
    private static List<String> expand(String argument) {
        if (argument.equals("-") || argument.startsWith(S3)) {
            return List.of(argument);
        }
        Path path = Path.of(argument);
        if (!Files.isReadable(path)) {
            throw new InputException(argument + " does not exist or cannot be read");
        }
        if (!Files.isDirectory(path)) {
            return List.of(argument);
        }
        try (Stream<Path> listing = Files.list(path)) {
            List<Path> parts = listing.filter(part -> !String.valueOf(part.getFileName()).matches("(?s)[._].*"))
                    .sorted()
                    .toList();
            if (parts.isEmpty() || !parts.stream().allMatch(part -> Files.isRegularFile(part)
                    && String.valueOf(part.getFileName()).matches("(?i)part-.*|.*\\.parquet"))) {
                throw new InputException(
                        argument + " is a directory, but does not consist of part-* or *.parquet files;"
                                + " name the files, or use nokv import for a directory tree");
            }
            return parts.stream().map(Path::toString).toList();
        } catch (IOException e) {
            throw new InputException("cannot list " + argument + ": " + e.getMessage(), e);
        }
    }

    /**
     * @param label the name of the file in messages, or empty
     * @param listed the manifest's description of the file, or null
     */
    private void read(String name, String label, InputOptions options, InventoryManifest.@Nullable DataFile listed) {
        InventoryManifest manifest;
        try (VfsFile file = randomAccess(name); InputFile input = new InputFile(stream(name, file, listed))) {
            if (listed != null || !input.isInventoryManifest()) {
                reader.read(input.rows(name, file, options, ListReader.knownColumns(options), scratch), label, options);
                return;
            }
            manifest = InventoryManifest.read(input.stream());
        } catch (IOException e) {
            throw new InputException("cannot read " + name + ": " + e.getMessage(), e);
        } catch (InputException e) {
            throw label.isEmpty() ? e : new InputException(label + ": " + e.getMessage(), e);
        }
        for (InventoryManifest.DataFile part : manifest.files()) {
            String location = name.startsWith(S3)
                    ? name.substring(0, name.indexOf('/', S3.length()) + 1) + part.key()
                    : part.findNear(Path.of(name)).toString();
            read(location, part.name(), manifest.dataOptions(options), part);
        }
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
