// SPDX-License-Identifier: Apache-2.0
//
// A device with little memory, for FirmwareTlsTest. It uses Mbed TLS, or wolfSSL with -DWOLF.
//
//     device PORT VERSION FRAGMENT_CODE BUFFER SERVER_NAME AUTHORITY CERTIFICATE KEY EXPECTED_BYTES
//
// It subscribes to t/#, and prints how many bytes of MQTT it has received, or why it has failed. The packages of these
// libraries have buffers of 16 kB, so the function that reads the socket refuses what would not fit into BUFFER.
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 1, VERSION, FRAGMENT_CODE, BUFFER, SERVER_NAME, AUTHORITY, CERTIFICATE, KEY, EXPECTED_BYTES, WORDS };
enum { RECORD_HEADER = 5, ENCRYPTION_OVERHEAD = 32, PATIENCE_SECONDS = 20 };

static int link_socket, buffer_size;

static int check(const char *step, int result, int is_good) {
    if (!is_good) {
        printf("%s: %d\n", step, result);
        exit(1);
    }
    return result;
}

static int receive(unsigned char *bytes, size_t most) {
    static int header_bytes, remaining;
    int count = read(link_socket, bytes, most);
    check("the socket is closed", count, count > 0);
    for (int i = 0; i < count; i++) {
        if (header_bytes < RECORD_HEADER) {
            remaining = ++header_bytes > 3 ? remaining << 8 | bytes[i] : 0;
            check("a record is too large", remaining, remaining <= buffer_size + ENCRYPTION_OVERHEAD);
        } else if (--remaining == 0) {
            header_bytes = 0;
        }
    }
    return count;
}

#ifdef WOLF
#include <wolfssl/options.h>
#include <wolfssl/ssl.h>

static WOLFSSL *tls;

static int on_receive(WOLFSSL *unused, char *bytes, int most, void *nothing) {
    return receive((unsigned char *) bytes, most);
}

static int positive(const char *step, int result) {
    return check(step, result > 0 || !tls ? result : wolfSSL_get_error(tls, result), result > 0);
}

static void shake_hands(char **word) {
    wolfSSL_Init();
    WOLFSSL_CTX *settings = wolfSSL_CTX_new(atoi(word[VERSION]) == 13 ? wolfTLSv1_3_client_method() : wolfTLSv1_2_client_method());
    wolfSSL_CTX_SetIORecv(settings, on_receive);
    positive("authority", wolfSSL_CTX_load_verify_locations(settings, word[AUTHORITY], NULL));
    positive("certificate", wolfSSL_CTX_use_certificate_chain_file(settings, word[CERTIFICATE]));
    positive("key", wolfSSL_CTX_use_PrivateKey_file(settings, word[KEY], WOLFSSL_FILETYPE_PEM));
    positive("tickets", wolfSSL_CTX_UseSessionTicket(settings));
    positive("name", wolfSSL_CTX_UseSNI(settings, WOLFSSL_SNI_HOST_NAME, word[SERVER_NAME], strlen(word[SERVER_NAME])));
    if (atoi(word[FRAGMENT_CODE])) {
        positive("fragments", wolfSSL_CTX_UseMaxFragment(settings, atoi(word[FRAGMENT_CODE])));
    }
    tls = wolfSSL_new(settings);
    positive("socket", wolfSSL_set_fd(tls, link_socket));
    positive("handshake", wolfSSL_connect(tls));
}

#define SEND(bytes) positive("write", wolfSSL_write(tls, bytes, sizeof bytes))
#define READ(bytes) positive("read", wolfSSL_read(tls, bytes, sizeof bytes))

#else
#include <mbedtls/ctr_drbg.h>
#include <mbedtls/entropy.h>
#include <mbedtls/ssl.h>
#include <mbedtls/version.h>

static mbedtls_ssl_context tls;

static int on_receive(void *nothing, unsigned char *bytes, size_t most) {
    return receive(bytes, most);
}

static int on_send(void *nothing, const unsigned char *bytes, size_t count) {
    return write(link_socket, bytes, count);
}

static int no_error(const char *step, int result) {
    return check(step, result, result >= 0);
}

static void shake_hands(char **word) {
    static mbedtls_ssl_config settings;
    static mbedtls_entropy_context entropy;
    static mbedtls_ctr_drbg_context generator;
    static mbedtls_x509_crt authority, certificate;
    static mbedtls_pk_context key;
    mbedtls_entropy_init(&entropy);
    mbedtls_ctr_drbg_init(&generator);
    no_error("seed", mbedtls_ctr_drbg_seed(&generator, mbedtls_entropy_func, &entropy, NULL, 0));
    no_error("defaults", mbedtls_ssl_config_defaults(&settings, MBEDTLS_SSL_IS_CLIENT, MBEDTLS_SSL_TRANSPORT_STREAM, MBEDTLS_SSL_PRESET_DEFAULT));
    mbedtls_ssl_conf_rng(&settings, mbedtls_ctr_drbg_random, &generator);
    no_error("fragments", mbedtls_ssl_conf_max_frag_len(&settings, atoi(word[FRAGMENT_CODE])));
    no_error("authority", mbedtls_x509_crt_parse_file(&authority, word[AUTHORITY]));
    mbedtls_ssl_conf_ca_chain(&settings, &authority, NULL);
    no_error("certificate", mbedtls_x509_crt_parse_file(&certificate, word[CERTIFICATE]));
#if MBEDTLS_VERSION_MAJOR >= 3
    no_error("key", mbedtls_pk_parse_keyfile(&key, word[KEY], NULL, mbedtls_ctr_drbg_random, &generator));
    mbedtls_ssl_conf_max_tls_version(&settings, MBEDTLS_SSL_VERSION_TLS1_2);
#else
    no_error("key", mbedtls_pk_parse_keyfile(&key, word[KEY], NULL));
#endif
    no_error("own certificate", mbedtls_ssl_conf_own_cert(&settings, &certificate, &key));
    no_error("setup", mbedtls_ssl_setup(&tls, &settings));
    no_error("name", mbedtls_ssl_set_hostname(&tls, word[SERVER_NAME]));
    mbedtls_ssl_set_bio(&tls, NULL, on_send, on_receive, NULL);
    no_error("handshake", mbedtls_ssl_handshake(&tls));
}

#define SEND(bytes) no_error("write", mbedtls_ssl_write(&tls, bytes, sizeof bytes))
#define READ(bytes) no_error("read", mbedtls_ssl_read(&tls, bytes, sizeof bytes))
#endif

int main(int count, char **word) {
    check("arguments", count, count == WORDS);
    alarm(PATIENCE_SECONDS);
    buffer_size = atoi(word[BUFFER]);
    struct sockaddr_in server = {.sin_family = AF_INET, .sin_port = htons(atoi(word[PORT])), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    link_socket = socket(AF_INET, SOCK_STREAM, 0);
    int result = connect(link_socket, (struct sockaddr *) &server, sizeof server);
    check("connect", result, result == 0);
    shake_hands(word);

    unsigned char hello[] = {0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 60, 0, 1, 'd'};
    unsigned char subscribe[] = {0x82, 8, 0, 1, 0, 3, 't', '/', '#', 0};
    unsigned char bytes[256];
    SEND(hello);
    SEND(subscribe);
    int received = 0;
    while (received < atoi(word[EXPECTED_BYTES])) {
        result = READ(bytes);
        received += check("TLS is closed", result, result > 0);
    }
    printf("received %d\n", received);
}
