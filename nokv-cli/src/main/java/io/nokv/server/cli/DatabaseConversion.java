package io.nokv.server.cli;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NewMountsSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.BlobDirectories;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.ReadOnlyDatabases;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The change of an existing database to the settings of a project. It moves no bytes, and replaces no mount's blob store. */
record DatabaseConversion(Terminal terminal, Path data, NokvConfig config) {
    private record Step(String description, Runnable action) {}

    /** Lists the changes, and makes them if the user has requested that. Until then, the directory keeps the format of its release. */
    void run(boolean isRequested, boolean isProject) {
        DatabaseOptions options = DatabaseOptions.of(config).keepingTrash();
        try (Database database = isRequested || !DataDirectory.holdsDatabase(data)
                ? Database.open(data, options)
                : ReadOnlyDatabases.open(data, options)) {
            List<Step> steps = storageSteps(database.executor());
            if (steps.isEmpty()) {
                return;
            }
            terminal.out().println("Converting the database in " + data + " changes this:");
            steps.forEach(step -> terminal.out().println("- " + step.description()));
            if (isRequested) {
                steps.forEach(step -> step.action().run());
            } else if (isProject) {
                terminal.out().println("Nothing was changed. To convert the database, run nokv init --convert.");
            } else {
                throw new CommandFailure(ExitCode.FAILED,
                        "nothing was changed; to convert the database, run nokv init --convert");
            }
        }
    }

    /** Existing mounts change only in the first conversion, so later settings of the user stay. Its last step records that it is complete. */
    private List<Step> storageSteps(NamespaceExecutor namespace) {
        MountStorage wanted = config.newMounts().storage();
        String place = wanted.blobStore().equals(NewMountsSection.LOCAL)
                ? BlobDirectories.beside(data).toString()
                : wanted.blobStore();
        List<Step> steps = new ArrayList<>();
        MountDefaultsRecord stored = namespace.mountDefaults();
        boolean isFirst = stored.storage().blobStore().isEmpty()
                && (!place.isEmpty() || stored.storage().inlineBytes() == 0);
        for (Mount mount : namespace.mounts()) {
            if (!isFirst || mount.state() != Mount.State.ACTIVE) {
                continue;
            }
            String name = mount.name();
            MountStorage old = mount.storage();
            // The endpoint also applies to a mount's locations.
            if (!place.isEmpty() && old.blobStore().isEmpty()
                    && (!place.startsWith("s3://") || old.equals(MountStorage.NONE))
                    && !BlobDirectories.hasUnrecordedBlobs(namespace, name)) {
                steps.add(
                        new Step("Mount " + name + " gets a blob store in " + place + ".",
                                () -> namespace.contents().setStorage(name,
                                        (old.equals(MountStorage.NONE) ? wanted : old)
                                                .withBlobStore(BlobDirectories.create(data, wanted.blobStore(),
                                                        namespace.contents().ownership(name).owner())))));
            }
            if (old.inlineBytes() == 0 && wanted.inlineBytes() != 0) {
                steps.add(new Step(
                        "Mount " + name + " stores new files of up to " + wanted.inlineBytes()
                                + " bytes in the database.",
                        () -> namespace.contents().setStorage(name,
                                namespace.mount(name).storage().withInlineBytes(wanted.inlineBytes()))));
            }
        }
        MountDefaultsRecord withStorage = new MountDefaultsRecord(wanted, stored.options(), stored.rootUid(),
                stored.rootGid());
        if (!stored.equals(withStorage)) {
            steps.add(new Step("New mounts store files of up to " + wanted.inlineBytes() + " bytes in the database"
                    + (place.isEmpty() ? "." : ", and larger ones in " + place + "."),
                    () -> namespace.setMountDefaults(withStorage)));
        }
        NewMountsSection section = config.newMounts();
        // Only the finalization of the upgrade may record that the mounts have private files.
        MountDefaultsRecord all = stored.isComplete() ? section.defaults() : section.defaults().incomplete();
        if (all.equals(withStorage)) {
            return steps;
        }
        steps.add(new Step(
                "New mounts get serveBlobs = " + section.serveBlobs() + " and rootOwner = " + section.rootOwner()
                        + ". Existing mounts keep their options and owners.",
                () -> namespace.setMountDefaults(all)));
        return steps;
    }
}
