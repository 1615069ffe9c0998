/** Tests of {@link io.nokv.control.schedule}. */
package io.nokv.control.schedule;
