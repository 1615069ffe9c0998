package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;

/** The kinds of files by which a treemap is coloured. The console has their names and colours in this order. */
enum FileKind {
    PROGRAM("so a o dll exe dylib ko class jar jmod pyc wasm rlib node bin"),
    CODE("c h cc cpp hpp cxx java py pyi js mjs cjs ts go rs rb pl pm sh sql scala kt r lua css map ipynb"),
    DOCUMENT("txt md rst pdf doc docx odt ppt pptx xls xlsx htm html tex log out err mo"),
    DATA("csv tsv json jsonl xml yaml yml parquet orc avro arrow h5 hdf5 nc npy npz dat db sqlite bam vcf fastq tfrecord"),
    MODEL("ckpt pt pth onnx gguf pb pkl safetens"),
    MEDIA("jpg jpeg png gif webp svg tif tiff bmp dcm wav flac mp3 ogg mp4 mkv mov avi webm ttf otf ttc"),
    ARCHIVE("tar gz tgz bz2 xz zst zip 7z rar deb rpm whl pak iso img qcow2 vmdk"),
    OTHER("");

    private static final Map<Long, FileKind> BY_EXTENSION = new HashMap<>();
    private static final long SHARED_LIBRARY = code(new byte[]{'s', 'o'}, 0, 2);

    static {
        for (FileKind kind : values()) {
            for (String extension : kind.extensions.split(" ", -1)) {
                BY_EXTENSION.put(code(extension.getBytes(UTF_8), 0, extension.length()), kind);
            }
        }
    }

    /** Only the first eight letters of an extension count. */
    private final String extensions;

    FileKind(String extensions) {
        this.extensions = extensions;
    }

    /** Returns the kind of the file whose name is in a range of {@code names}. */
    static FileKind of(byte[] names, int from, int to, int mode) {
        FileKind kind = OTHER;
        int end = to;
        for (int at = to - 1; at > from; at--) {
            if (names[at] == '.') {
                long extension = code(names, at + 1, end);
                if (end == to) {
                    kind = BY_EXTENSION.getOrDefault(extension, OTHER);
                }
                // The version of a shared library follows its extension.
                if (kind != OTHER || extension == SHARED_LIBRARY) {
                    return kind == OTHER ? PROGRAM : kind;
                }
                end = at;
            }
        }
        return (mode & 0111) != 0 ? PROGRAM : OTHER;
    }

    private static long code(byte[] text, int from, int to) {
        long code = 0;
        for (int i = from; i < Math.min(to, from + Long.BYTES); i++) {
            code = (code << Byte.SIZE) | (Character.toLowerCase(text[i] & 0xFF) & 0xFF);
        }
        return code;
    }
}
