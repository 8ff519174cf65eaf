// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.signin;

import java.text.Normalizer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operator;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Operators.SignedIn;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.jspecify.annotations.Nullable;

/**
 * Signs people in by password, and hashes new passwords. Safe for any thread.
 *
 * @param thread a single one, so that parallel requests cannot pass the limit together
 */
public record Passwords(Operators operators, PasswordHashing hashing, GuessLimit guesses, Executor thread) {

    private static final int MIN_LENGTH = 12;
    private static final int MAX_LENGTH = 256;

    public CompletionStage<SignedIn> signIn(String name, String password, String address) {
        Supplier<ApiException> wrong =
                () -> new ApiException(Code.UNAUTHORIZED, "name or password: wrong (expected: those of an operator)");
        if (!Operator.isName(name)) {
            throw wrong.get();
        }
        return verify(name, password, address, wrong)
                .thenCompose(hash -> operators.signIn(name, null, present -> unchanged(present, hash, wrong)));
    }

    /** Ends all sign-ins of the person, and makes a new one. */
    public CompletionStage<SignedIn> change(String name, String password, String newPassword, String address) {
        Supplier<ApiException> wrong = () -> ApiException.forbidden("password: wrong (expected: your present one)");
        checkLength("newPassword", newPassword);
        return verify(name, password, address, wrong)
                .thenCompose(old -> hash(newPassword)
                        .thenCompose(next -> operators.signIn(
                                name,
                                null,
                                present -> unchanged(present, old, wrong).withPassword(next))));
    }

    public CompletionStage<String> hash(String password) {
        checkLength("password", password);
        return CompletableFuture.supplyAsync(() -> hashing.hash(normal(password)), thread);
    }

    private static void checkLength(String property, String password) {
        int length = password.codePointCount(0, password.length());
        if (length < MIN_LENGTH || length > MAX_LENGTH) {
            throw ApiException.invalid(property, length + " characters", MIN_LENGTH + " to " + MAX_LENGTH);
        }
    }

    /** Keyboards encode the same accented letter differently. */
    private static String normal(String password) {
        return Normalizer.normalize(password, Normalizer.Form.NFC);
    }

    /** @return the hash that the password matches */
    private CompletionStage<String> verify(String name, String password, String address, Supplier<ApiException> wrong) {
        guesses.check(name, address); // keeps the queue of the thread free for others
        return operators
                .catchUp()
                .thenApplyAsync(
                        done -> {
                            guesses.check(name, address);
                            Operator account = operators.get(name);
                            if (account == null || account.via() != Caller.Via.PASSWORD) {
                                var _ = hashing.hash(normal(password)); // an unknown name takes as long as a known one
                            } else if (hashing.matches(account.credential(), normal(password))) {
                                return account.credential();
                            }
                            guesses.failed(name, address);
                            throw wrong.get();
                        },
                        thread);
    }

    /** An admin may have changed or removed the account while its password was checked. */
    private static Operator unchanged(@Nullable Operator present, String hash, Supplier<ApiException> wrong) {
        if (present == null || !present.credential().equals(hash)) {
            throw wrong.get();
        }
        return present;
    }
}
