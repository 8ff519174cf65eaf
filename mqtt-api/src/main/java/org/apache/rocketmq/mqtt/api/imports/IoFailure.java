// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.util.Objects;
import javax.net.ssl.SSLException;

/** Says in words why a file or a connection failed. The message of an exception is often only a name, or another exception. */
public final class IoFailure {

    private IoFailure() {}

    /** The caller names the file or the address. */
    public static String of(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException ofFile ->
                Objects.requireNonNullElse(ofFile.getReason(), ofFile.getFile() + " is in the way");
            case CharacterCodingException _ -> "not text in UTF-8";
            case UnknownHostException _ -> "unknown host";
            case SocketTimeoutException _ -> "no answer in time";
            case ConnectException _ -> "cannot connect: " + innermostMessage(failure);
            case SSLException _ ->
                failure.getCause() instanceof CertificateException
                        ? "the certificate is not trusted: " + innermostMessage(failure)
                        : "TLS failed: " + innermostMessage(failure);
            default -> failure instanceof EOFException ? "the data ends too early" : innermostMessage(failure);
        };
    }

    private static String innermostMessage(Throwable failure) {
        String message = "cannot be read or written";
        for (Throwable each = failure; each != null; each = each.getCause()) {
            message = Objects.requireNonNullElse(each.getMessage(), message);
        }
        return message;
    }
}
