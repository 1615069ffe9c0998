package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.LocalFile;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.lsm.vfs.MemVfs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Files of another file system under names of their own, which nothing changes; what is written goes to memory. So a store can be opened where
 * it must stay as it is. Thread-safe.
 */
public final class BorrowedFiles extends ForwardingVfs {
    private final Vfs lender;

    /** Guarded by this. */
    private final TreeMap<String, String> borrowed;

    /** @param files where each file is in {@code lender}, by its name here */
    public BorrowedFiles(Vfs lender, Map<String, String> files) {
        super(new MemVfs());
        this.lender = lender;
        this.borrowed = new TreeMap<>(files);
        files.keySet().forEach(path -> below.makeDirectories(parent(path)));
    }

    private static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    /** Null when the file is not borrowed. */
    private synchronized String source(String path) {
        return borrowed.get(path);
    }

    private synchronized boolean giveBack(String path) {
        return borrowed.remove(path) != null;
    }

    @Override
    public VfsFile open(String path, Mode mode) {
        String source = source(path);
        if (source == null) {
            return below.open(path, mode);
        }
        return switch (mode) {
            case READ -> lender.open(source, mode);
            case READ_WRITE -> {
                // The engine opens only its last log segment in this way, to cut off a torn end.
                VfsIo.replace(below, parent(path), path.substring(path.lastIndexOf('/') + 1),
                        VfsIo.readAll(lender, source));
                giveBack(path);
                yield below.open(path, mode);
            }
            case CREATE_NEW -> throw new NokvException(FailureCode.FILE_EXISTS, path + ": the file already exists");
            case CREATE_OR_TRUNCATE -> {
                giveBack(path);
                yield below.open(path, mode);
            }
        };
    }

    @Override
    public synchronized List<String> list(String directory) {
        TreeSet<String> names = new TreeSet<>(below.list(directory));
        borrowed.keySet().stream().filter(path -> parent(path).equals(directory))
                .forEach(path -> names.add(path.substring(path.lastIndexOf('/') + 1)));
        return List.copyOf(names);
    }

    @Override
    public boolean exists(String path) {
        return source(path) != null || below.exists(path);
    }

    @Override
    public long size(String path) {
        String source = source(path);
        return source == null ? below.size(path) : lender.size(source);
    }

    @Override
    public synchronized void rename(String from, String to) {
        String source = borrowed.remove(from);
        if (source == null) {
            below.rename(from, to);
            borrowed.remove(to);
            // The borrowed files of a directory, such as a checkpoint, move with it.
            for (String path : List.copyOf(borrowed.subMap(from + "/", from + (char) ('/' + 1)).keySet())) {
                borrowed.put(to + path.substring(from.length()), borrowed.remove(path));
            }
        } else {
            borrowed.put(to, source);
        }
    }

    @Override
    public synchronized void link(String from, String to) {
        String source = borrowed.get(from);
        if (source == null) {
            below.link(from, to);
        } else {
            borrowed.put(to, source);
        }
    }

    @Override
    public void delete(String path) {
        if (!giveBack(path)) {
            below.delete(path);
        }
    }

    /** Creates the file on the local disk, so that a large sort does not fill the heap. */
    @Override
    public VfsFile createTemporary(String name) {
        return LocalFile.temporarySpace().create();
    }
}
