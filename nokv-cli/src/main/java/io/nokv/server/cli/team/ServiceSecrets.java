package io.nokv.server.cli.team;

import io.nokv.server.project.ProjectSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Set;

/**
 * The secrets of a server outside a project, which are beside its configuration. The service's account owns the files that it reads. If root runs the
 * command, the directory and the key of the CA stay root's, so that the service cannot issue certificates.
 */
record ServiceSecrets(ProjectSecrets files, UserPrincipal service) {

    private static final Set<PosixFilePermission> SEARCHABLE = PosixFilePermissions.fromString("rwx--x--x");

    /** Creates the directory, unless an earlier run has. */
    void create(Path configuration) throws IOException {
        Path directory = files.directory();
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                || !Files.getPosixFilePermissions(directory).equals(SEARCHABLE)
                || !Files.getOwner(directory).equals(Files.getOwner(configuration.resolveSibling(".")))) {
            files.create();
        }
    }

    /** Lets the service read its files, and everybody the certificate of the CA. The other files stay private. */
    void handOver() throws IOException {
        for (Path file : List.of(files.certificate(), files.key(), files.adminPassword())) {
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && !Files.getOwner(file).equals(service)) {
                Files.setOwner(file, service);
            }
        }
        if (Files.exists(files.authority()) && !Files.getOwner(files.directory()).equals(service)) {
            Files.setPosixFilePermissions(files.authority(), PosixFilePermissions.fromString("rw-r--r--"));
        }
        if (!Files.getOwner(files.directory()).equals(service)) {
            Files.setPosixFilePermissions(files.directory(), SEARCHABLE);
        }
    }
}
