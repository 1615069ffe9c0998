package io.nokv.server.backup;

import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files with which a verification marks damaged parts, so that the next backup reads and replaces them. A mark only causes a check, so a stale one is
 * harmless, and a verification needs no lock. Not thread-safe.
 */
final class DamageMarks {
    private static final String SUFFIX = ".damaged";

    private final Vfs files;
    /** The file names of the marked parts; null until they are listed. */
    private @Nullable Set<String> cached;

    DamageMarks(Vfs files) {
        this.files = files;
    }

    private Set<String> marked() {
        if (cached == null) {
            Set<String> listed = new HashSet<>();
            files.list("").stream().filter(name -> name.endsWith(SUFFIX))
                    .forEach(name -> listed.add(name.substring(0, name.length() - SUFFIX.length())));
            cached = listed;
        }
        return cached;
    }

    /** Lists the marks again, because other processes and objects change them too, and returns their number. */
    int count() {
        cached = null;
        return marked().size();
    }

    boolean contains(Part part) {
        return marked().contains(part.file());
    }

    void add(Part part, String damage) {
        if (!contains(part)) {
            VfsIo.replace(files, "", part.file() + SUFFIX, (damage + "\n").getBytes(StandardCharsets.UTF_8));
            marked().add(part.file());
        }
    }

    void remove(Part part) {
        remove(part.file());
    }

    private void remove(String file) {
        // Another node or a verification may have removed it.
        if (marked().remove(file) && files.exists(file + SUFFIX)) {
            files.delete(file + SUFFIX);
        }
    }

    /** Removes the marks of all parts but these. */
    void retain(Set<String> needed) {
        Set.copyOf(marked()).stream().filter(file -> !needed.contains(file)).forEach(this::remove);
    }
}
