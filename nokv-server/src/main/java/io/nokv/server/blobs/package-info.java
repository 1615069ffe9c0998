/**
 * Transfers blobs for clients that cannot access the blob store; read {@link io.nokv.server.blobs.BlobServer} first.
 *
 * <p>Also copies whole blobs between stores, for moves, backups and restores. Start at {@link io.nokv.server.blobs.BlobMover}.
 * {@link io.nokv.server.blobs.OpenStore} accesses a store directly, and never through a server.
 */
package io.nokv.server.blobs;
