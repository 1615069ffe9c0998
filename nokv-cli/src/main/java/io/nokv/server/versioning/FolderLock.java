package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The lock that keeps other commands out of a folder. Its file exists only while it is held, or after a crash. */
record FolderLock(Path file, FileChannel channel) implements AutoCloseable {
    static FolderLock acquire(Path file) throws IOException {
        try {
            Files.createFile(file);
        } catch (FileAlreadyExistsException _) {
            // Only the lock on the file shows whether its command is still running.
        }
        long inode = LocalTree.Status.of(file).inode();
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        try {
            // The former holder may have deleted the file after it was opened here.
            if (channel.tryLock() == null || LocalTree.Status.of(file).inode() != inode) {
                throw new IOException(
                        "another push or pull is using " + file.getParent() + "; wait until it has finished");
            }
            return new FolderLock(file, channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(file);
        }
    }
}
