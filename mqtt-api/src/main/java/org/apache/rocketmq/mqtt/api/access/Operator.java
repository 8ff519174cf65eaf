// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * The account of a person, which the metadata stores as JSON. It contains the sign-ins, so that one write removes both.
 *
 * @param credential the hash of the password, or the issuer and subject of the person at the provider
 * @param signIns the oldest first
 * @param lastSignInMillis 0: never
 */
public record Operator(Role role, Caller.Via via, String credential, List<SignIn> signIns, long lastSignInMillis) {

    /** Another sign-in ends the oldest. */
    public static final int MAX_SIGN_INS = 20;

    public static final String VALID_NAME = "1 to 128 characters without blanks and quotation marks";
    private static final Pattern NAME = Pattern.compile("[^\\p{C}\\p{Z}\"]{1,128}");

    /**
     * A browser or a command line in which the person is signed in.
     *
     * @param hash of its secret
     * @param providerSession the claim {@code sid}, by which the provider can end it
     */
    public record SignIn(
            String hash, long untilMillis, @Nullable String providerSession) {}

    public Operator(Role role, Caller.Via via, String credential) {
        this(role, via, credential, List.of(), 0);
    }

    public static boolean isName(String text) {
        return NAME.matcher(Tenant.local(text)).matches();
    }

    public Operator withRole(Role other) {
        return new Operator(other, via, credential, signIns, lastSignInMillis);
    }

    /** Ends all sign-ins, because they may rest on a stolen password. */
    public Operator withPassword(String hash) {
        return new Operator(role, via, hash, List.of(), lastSignInMillis);
    }

    public Operator without(Predicate<SignIn> ended) {
        return new Operator(
                role, via, credential, signIns.stream().filter(ended.negate()).toList(), lastSignInMillis);
    }

    Operator with(SignIn added, long nowMillis) {
        List<SignIn> kept = Stream.concat(
                        signIns.stream().skip(Math.max(0, signIns.size() + 1 - MAX_SIGN_INS)), Stream.of(added))
                .toList();
        return new Operator(role, via, credential, kept, nowMillis);
    }
}
