/** The baseline of the mdtest benchmark: a FUSE file system over a local directory. */
package io.nokv.examples.fuse;
