/** The history of a dataset, which the commands for tracked paths write and the console shows. See {@link io.nokv.server.versions.VersionHistory}. */
package io.nokv.server.versions;
