/** Tests of {@link io.nokv.control.node}. */
package io.nokv.control.node;
