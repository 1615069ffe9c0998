/**
 * Reads the metadata of local files through the C library, because {@code java.nio.file} loses names that are not valid text and some fields
 * of {@code statx}. Start at {@link io.nokv.load.posix.Posix}, which belongs to one thread and works only on 64-bit Linux. A failed call throws
 * {@link io.nokv.load.posix.PosixException}.
 */
package io.nokv.load.posix;
