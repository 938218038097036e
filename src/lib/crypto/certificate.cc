#include "crypto/certificate.h"

#include <openssl/bio.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <memory>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "crypto/secret.h"

namespace bookstore::crypto {
namespace {

constexpr int kSerialBits = 127;  // Positive, and large enough to be unique.
constexpr long kX509Version3 = 2;
constexpr long kClockSkewSeconds = 3'600;  // Backdating, for hosts whose clocks are behind.
constexpr long kDaySeconds = 86'400;

template <auto kFree>
struct Free {
  template <class T>
  void operator()(T* object) const {
    kFree(object);
  }
};
using Key = std::unique_ptr<EVP_PKEY, Free<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Free<X509_free>>;
using Bio = std::unique_ptr<BIO, Free<BIO_vfree>>;
using Number = std::unique_ptr<BIGNUM, Free<BN_free>>;
using Store = std::unique_ptr<X509_STORE, Free<X509_STORE_free>>;
using StoreContext = std::unique_ptr<X509_STORE_CTX, Free<X509_STORE_CTX_free>>;
using Names = std::unique_ptr<GENERAL_NAMES, Free<GENERAL_NAMES_free>>;

absl::Status openssl_error(std::string_view action) {
  char text[256];
  ERR_error_string_n(ERR_get_error(), text, sizeof text);
  ERR_clear_error();
  return absl::InternalError(absl::StrCat(base::absl_view(action), ": ", text));
}

absl::Status certificate_file_error(const std::filesystem::path& file, std::string_view message) {
  ERR_clear_error();
  return absl::FailedPreconditionError(absl::StrCat(file.string(), " ", base::absl_view(message)));
}

Bio memory_bio(std::string_view pem) {
  return Bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
}

std::string bio_contents(BIO* memory) {
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(memory, &bytes);
  return {bytes, static_cast<size_t>(size)};
}

bool add_extension(X509* certificate, X509* issuer, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str());
  const bool added = extension != nullptr && X509_add_ext(certificate, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return added;
}

bool set_serial(X509* certificate) {
  const Number number(BN_new());
  return number && BN_rand(number.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr;
}

// Returns a certificate without issuer, extensions and signature, or null on failure.
Certificate make_unsigned_certificate(EVP_PKEY* key, std::string_view name, int days) {
  Certificate certificate(X509_new());
  if (!certificate || X509_set_version(certificate.get(), kX509Version3) != 1 ||
      !set_serial(certificate.get()))
    return nullptr;
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -kClockSkewSeconds);
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), kDaySeconds * days);
  const bool named =
      X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate.get()), NID_commonName,
                                 MBSTRING_UTF8, reinterpret_cast<const unsigned char*>(name.data()),
                                 static_cast<int>(name.size()), -1, 0) == 1;
  return named && X509_set_pubkey(certificate.get(), key) == 1 ? std::move(certificate) : nullptr;
}

absl::StatusOr<Identity> to_pem(EVP_PKEY* key, X509* certificate) {
  const Bio key_text(BIO_new(BIO_s_secmem()));
  const Bio certificate_text(BIO_new(BIO_s_mem()));
  if (!key_text || !certificate_text ||
      PEM_write_bio_PrivateKey(key_text.get(), key, nullptr, nullptr, 0, nullptr, nullptr) != 1 ||
      PEM_write_bio_X509(certificate_text.get(), certificate) != 1)
    return openssl_error("cannot encode the certificate as PEM");
  return Identity{Secret(bio_contents(key_text.get())), bio_contents(certificate_text.get())};
}

base::WallMs to_wall_ms(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return 0;
  return static_cast<base::WallMs>(timegm(&parts)) * 1'000;
}

absl::StatusOr<Bio> open(const std::filesystem::path& file) {
  Bio opened(BIO_new_file(file.c_str(), "r"));
  if (opened) return opened;
  return certificate_file_error(file, absl::StrCat("cannot be read: ", strerror(errno)));
}

absl::StatusOr<Certificate> first_certificate(const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Bio text, open(file));
  Certificate found(PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr));
  if (found) return found;
  return certificate_file_error(file, "contains no PEM certificate");
}

absl::Status check_key(const std::filesystem::path& file, X509* certificate) {
  struct stat info {};
  if (stat(file.c_str(), &info) == 0 && !is_private_file(info.st_uid, info.st_mode))
    return certificate_file_error(
        file, "contains a private key and is accessible to other users: run chmod 600 on it");
  BOOKSTORE_ASSIGN_OR_RETURN(const Bio text, open(file));
  const Key key(PEM_read_bio_PrivateKey(text.get(), nullptr, nullptr, nullptr));
  if (!key) return certificate_file_error(file, "contains no PEM private key");
  if (X509_check_private_key(certificate, key.get()) == 1) return absl::OkStatus();
  return certificate_file_error(file, "contains a key that does not match the certificate");
}

}  // namespace

absl::StatusOr<Identity> make_authority(std::string_view name, int days) {
  const Key key(EVP_EC_gen("P-256"));
  const Certificate certificate = key ? make_unsigned_certificate(key.get(), name, days) : nullptr;
  if (!certificate ||
      X509_set_issuer_name(certificate.get(), X509_get_subject_name(certificate.get())) != 1 ||
      !add_extension(certificate.get(), certificate.get(), NID_basic_constraints,
                     "critical,CA:TRUE,pathlen:0") ||
      !add_extension(certificate.get(), certificate.get(), NID_key_usage,
                     "critical,keyCertSign,cRLSign") ||
      !add_extension(certificate.get(), certificate.get(), NID_subject_key_identifier, "hash") ||
      X509_sign(certificate.get(), key.get(), EVP_sha256()) == 0)
    return openssl_error("cannot create the certificate authority");
  return to_pem(key.get(), certificate.get());
}

absl::StatusOr<Identity> issue(const Identity& authority, std::string_view dns_name, int days) {
  const Key signer(
      PEM_read_bio_PrivateKey(memory_bio(authority.key.reveal()).get(), nullptr, nullptr, nullptr));
  const Certificate issuer(
      PEM_read_bio_X509(memory_bio(authority.certificate).get(), nullptr, nullptr, nullptr));
  if (!signer || !issuer || X509_check_private_key(issuer.get(), signer.get()) != 1)
    return openssl_error("the CA key does not match the CA certificate");
  const Key key(EVP_EC_gen("P-256"));
  const Certificate certificate =
      key ? make_unsigned_certificate(key.get(), dns_name, days) : nullptr;
  if (!certificate) return openssl_error("cannot create the certificate");
  if (ASN1_TIME_compare(X509_get0_notAfter(certificate.get()), X509_get0_notAfter(issuer.get())) >
      0)
    X509_set1_notAfter(certificate.get(), X509_get0_notAfter(issuer.get()));
  if (X509_set_issuer_name(certificate.get(), X509_get_subject_name(issuer.get())) != 1 ||
      !add_extension(certificate.get(), issuer.get(), NID_basic_constraints, "critical,CA:FALSE") ||
      !add_extension(certificate.get(), issuer.get(), NID_key_usage, "critical,digitalSignature") ||
      !add_extension(certificate.get(), issuer.get(), NID_ext_key_usage, "serverAuth,clientAuth") ||
      !add_extension(certificate.get(), issuer.get(), NID_subject_key_identifier, "hash") ||
      !add_extension(certificate.get(), issuer.get(), NID_authority_key_identifier, "keyid") ||
      !add_extension(certificate.get(), issuer.get(), NID_subject_alt_name,
                     "DNS:" + std::string(dns_name)) ||
      X509_sign(certificate.get(), signer.get(), EVP_sha256()) == 0)
    return openssl_error("cannot sign the certificate");
  return to_pem(key.get(), certificate.get());
}

absl::StatusOr<CertificateInfo> read_certificate(const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Certificate certificate, first_certificate(file));
  CertificateInfo info{.valid_until_ms = to_wall_ms(X509_get0_notAfter(certificate.get()))};
  const Names names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate.get(), NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_DNS) continue;
    const ASN1_IA5STRING* text = name->d.dNSName;
    info.dns_names.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                                static_cast<size_t>(ASN1_STRING_length(text)));
  }
  return info;
}

absl::StatusOr<base::WallMs> earliest_expiry(const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Bio text, open(file));
  std::vector<base::WallMs> expiries;
  while (const Certificate next{PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr)})
    expiries.push_back(to_wall_ms(X509_get0_notAfter(next.get())));
  ERR_clear_error();  // OpenSSL records the end of the file as an error.
  if (expiries.empty()) return certificate_file_error(file, "contains no PEM certificate");
  return std::ranges::min(expiries);
}

absl::Status check_identity(const std::filesystem::path& authorities,
                            const std::filesystem::path& certificate,
                            const std::filesystem::path& key) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Certificate leaf, first_certificate(certificate));
  BOOKSTORE_RETURN_IF_ERROR(check_key(key, leaf.get()));
  BOOKSTORE_RETURN_IF_ERROR(first_certificate(authorities).status());
  const Store store(X509_STORE_new());
  const StoreContext context(X509_STORE_CTX_new());
  if (!store || !context || X509_STORE_load_file(store.get(), authorities.c_str()) != 1)
    return openssl_error(authorities.string());
  // Any intermediate certificates follow the leaf certificate in the same file.
  BOOKSTORE_ASSIGN_OR_RETURN(const Bio text, open(certificate));
  STACK_OF(X509)* chain = sk_X509_new_null();
  while (X509* next = PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr))
    sk_X509_push(chain, next);
  X509_STORE_CTX_init(context.get(), store.get(), leaf.get(), chain);
  const bool trusted = X509_verify_cert(context.get()) == 1;
  const std::string reason = X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()));
  sk_X509_pop_free(chain, X509_free);
  if (trusted) return absl::OkStatus();
  return certificate_file_error(
      certificate, absl::StrCat("is not trusted by ", authorities.string(), ": ", reason));
}

}  // namespace bookstore::crypto
