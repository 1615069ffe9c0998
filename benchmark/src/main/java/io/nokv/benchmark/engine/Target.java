package io.nokv.benchmark.engine;

import io.nokv.benchmark.release.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The engines that can be compared. */
enum Target {
    NOKV,
    /** The engine of another NoKV release. */
    BEFORE,
    ROCKSDB,
    MVSTORE;

    static Release loadRelease(Path checkout) throws IOException {
        return new Release(checkout, Store.class, Store.Row.class, Store.Session.class, Store.Sizes.class,
                Sizing.class);
    }

    Store open(Path directory, Sizing sizing, @Nullable Release before) {
        return switch (this) {
            case NOKV -> new NokvStore(directory, sizing);
            case BEFORE -> Objects.requireNonNull(before, "the target before needs the option --before")
                    .create(Store.class, NokvStore.class, directory, sizing);
            case ROCKSDB -> new RocksStore(directory, sizing);
            case MVSTORE -> new MvStore(directory, sizing);
        };
    }
}
