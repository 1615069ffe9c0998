package io.nokv.server.docs;

import io.nokv.server.cli.UserShell;
import io.nokv.server.releases.Release;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A version of the manual whose examples run with today's commands. */
enum Edition {
    CURRENT,
    /** The manual of the previous release. */
    PREVIOUS;

    /** Returns the editions that assume a project. */
    static List<Edition> withProjects() {
        return List.of(CURRENT, PREVIOUS);
    }

    /** Returns those of {@link #withProjects} whose examples on a page differ, for a test that is too long to repeat. */
    static List<Edition> distinct(String name) throws IOException, InterruptedException {
        return CURRENT.examples(name).equals(PREVIOUS.examples(name)) ? List.of(CURRENT) : withProjects();
    }

    private List<String> examples(String name) throws IOException, InterruptedException {
        return page(name).blocks().stream().map(Page.Block::text).toList();
    }

    /** Returns the root of the source tree that has the manual. */
    Path root() throws IOException, InterruptedException {
        return this == CURRENT ? SourceTree.ROOT : Release.previous().tree();
    }

    /** Returns a page. Those of a release are in its source tree. */
    Page page(String name) throws IOException, InterruptedException {
        return this == CURRENT ? Page.of(name) : new Page(name, Release.previous().page(name));
    }

    /** Starts the server for commands that run in {@code directory}. */
    LocalServer start(Path directory) {
        UserShell.at(directory).ok("init");
        return LocalServer.start(directory.resolve("nokv-data"));
    }
}
