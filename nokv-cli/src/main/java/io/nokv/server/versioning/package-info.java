/**
 * Versions of local folders. {@link io.nokv.server.versioning.Push} and {@link io.nokv.server.versioning.Pull} compare three trees: the folder, a directory of
 * a mount, and the base that the folder last pushed or pulled. Read {@code Push} first.
 */
package io.nokv.server.versioning;
