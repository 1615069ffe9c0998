/** Tests of {@link io.nokv.fsmeta.exec.read}. */
package io.nokv.fsmeta.exec.read;
