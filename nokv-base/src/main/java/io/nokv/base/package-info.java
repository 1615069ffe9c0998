/**
 * The foundation of the server: the ports for time, randomness and threads ({@link io.nokv.base.port}) and for files ({@link io.nokv.base.vfs}),
 * their real implementations ({@link io.nokv.base.system}), and the accounting of memory ({@link io.nokv.base.memory}) and of temporary data
 * ({@link io.nokv.base.spill}). The subpackages that clients need too, such as the codecs and error codes, are in the module {@code nokv-common}.
 *
 * <p>Kept small: a type belongs here only when at least two layers need it and it knows nothing of any of them.
 */
package io.nokv.base;
