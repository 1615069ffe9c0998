/** The check of a purge list against the source, just before the deletion. */
package io.nokv.load.purge;
