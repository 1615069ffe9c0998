package io.nokv.benchmark.release;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A class loader for a built checkout of another release. It also loads a second copy of the benchmark's classes, which then call that release. Such
 * classes must use only the public API that both releases have.
 */
public final class Release extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    private final List<Class<?>> shared;

    /** @param shared the public types through which the caller uses the copied classes; these are not copied */
    public Release(Path checkout, Class<?>... shared) throws IOException {
        super(classPath(checkout), getPlatformClassLoader());
        this.shared = List.of(shared);
    }

    private static URL[] classPath(Path checkout) throws IOException {
        Path list = checkout.resolve(".nokv-build/class-path");
        if (!Files.isRegularFile(list)) {
            throw new IOException(checkout + " is not a built checkout of NoKV; run ./nokv build there");
        }
        List<URL> urls = new ArrayList<>();
        for (String entry : Files.readString(list).strip().split(":", -1)) {
            urls.add(checkout.resolve(entry).toUri().toURL());
        }
        urls.add(Release.class.getProtectionDomain().getCodeSource().getLocation());
        return urls.toArray(URL[]::new);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        for (Class<?> type : shared) {
            if (type.getName().equals(name)) {
                return type;
            }
        }
        return super.findClass(name);
    }

    /** Creates an instance of this loader's copy of {@code implementation}, which must have exactly one constructor. */
    public <T> T create(Class<T> type, Class<? extends T> implementation, Object... arguments) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        try {
            var constructor = loadClass(implementation.getName()).getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return type.cast(constructor.newInstance(arguments));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot run " + implementation.getSimpleName() + " with the other release",
                    e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
