/**
 * Compatibility with the earlier releases. {@link io.nokv.server.releases.ReleaseRecorderTest} records what a release offered and returned in
 * {@code src/test/resources/releases}, and the other tests hold the current code to those records. Start with
 * {@link io.nokv.server.releases.Release}.
 */
package io.nokv.server.releases;
