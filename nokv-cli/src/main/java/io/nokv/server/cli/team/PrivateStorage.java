package io.nokv.server.cli.team;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.BlobDirectories;
import io.nokv.server.database.Database;
import io.nokv.server.project.PrivateFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The step of {@code nokv secure} that closes the directories through which other accounts could bypass the grants. */
record PrivateStorage(Terminal terminal, UserPrincipal owner) {
    private static final int STICKY = 01000;

    /** Restricts the configured directories, and the blob stores of an open database. */
    void restrict(NokvConfig config, @Nullable Database database) throws IOException {
        Path data = Path.of(config.data());
        restrict(data.toString());
        restrict(BlobDirectories.beside(data).toString());
        restrict(config.backup().destination());
        for (Mount mount : database == null ? List.<Mount>of() : database.namespace().mounts()) {
            String store = mount.storage().blobStore();
            if (mount.has(MountOption.SERVE_BLOBS)) {
                restrict(store);
            } else if (!store.isEmpty()) {
                // Closing a store outside the project would lock out its present users.
                terminal.warn(WarningCode.EXPOSED_DATA,
                        "the users of mount " + mount.name() + " need direct access to " + store
                                + "; run nokv mount set-storage " + mount.name()
                                + " --serve-blobs, and then this command again");
            }
        }
    }

    private void restrict(String place) throws IOException {
        if (place.startsWith("/") || place.startsWith("file:")) {
            Path directory = place.startsWith("/") ? Path.of(place) : Path.of(URI.create(place));
            if (!Files.isDirectory(directory) || PrivateFiles.isPrivate(directory)) {
                return;
            }
            if (!Files.getOwner(directory).equals(owner)
                    || ((int) Files.getAttribute(directory, "unix:mode") & STICKY) != 0) {
                throw new IOException(
                        "cannot make " + directory + " private, because it is shared or belongs to another user;"
                                + " use a directory of your own");
            }
            if (PrivateFiles.restrict(directory)) {
                terminal.out().println("Made " + directory + " private.");
            }
        } else if (!place.isEmpty()) {
            terminal.warn(WarningCode.EXPOSED_DATA,
                    "the credentials of " + place + " bypass all grants; give them only to servers");
        }
    }
}
