package io.nokv.server.console;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.IntBinaryOperator;
import javax.imageio.ImageIO;

/** Generated PNG files. */
final class Pictures {
    private Pictures() {}

    static byte[] plain(int width, int height, int rgb) throws IOException {
        return of(width, height, (_, _) -> rgb);
    }

    /** Returns an image whose color at each x and y is the result of {@code rgb}. */
    static byte[] of(int width, int height, IntBinaryOperator rgb) throws IOException {
        BufferedImage image = new BufferedImage(width, height, BufferedImage.TYPE_INT_RGB);
        for (int y = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                image.setRGB(x, y, rgb.applyAsInt(x, y));
            }
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ImageIO.write(image, "png", out);
        return out.toByteArray();
    }
}
