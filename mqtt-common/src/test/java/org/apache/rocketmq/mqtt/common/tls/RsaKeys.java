// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.concurrent.atomic.AtomicInteger;

/** RSA keys of 2,048 bits from known primes. Without the optimizing compiler, the search for primes takes seconds. */
public final class RsaKeys {

    private static final BigInteger BASE = BigInteger.valueOf(3).shiftLeft(1_022);
    private static final int[] PRIMES_ABOVE_BASE = {
        1037, 1697, 1937, 2087, 2197, 3031, 3727, 5111, 5209, 8329, 8401, 9661
    };
    private static final int HALF = PRIMES_ABOVE_BASE.length / 2;
    private static final AtomicInteger MADE = new AtomicInteger();

    private RsaKeys() {}

    /** The keys repeat after 36 calls. */
    public static KeyPair next() throws GeneralSecurityException {
        int number = MADE.getAndIncrement();
        BigInteger p = BASE.add(BigInteger.valueOf(PRIMES_ABOVE_BASE[HALF + number / HALF % HALF]));
        BigInteger q = BASE.add(BigInteger.valueOf(PRIMES_ABOVE_BASE[number % HALF]));
        BigInteger modulus = p.multiply(q);
        BigInteger belowP = p.subtract(BigInteger.ONE);
        BigInteger belowQ = q.subtract(BigInteger.ONE);
        BigInteger e = RSAKeyGenParameterSpec.F4;
        BigInteger d = e.modInverse(belowP.multiply(belowQ));
        KeyFactory factory = KeyFactory.getInstance("RSA");
        return new KeyPair(
                factory.generatePublic(new RSAPublicKeySpec(modulus, e)),
                factory.generatePrivate(
                        new RSAPrivateCrtKeySpec(modulus, e, d, p, q, d.mod(belowP), d.mod(belowQ), q.modInverse(p))));
    }
}
