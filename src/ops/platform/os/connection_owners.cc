#include "platform/os/connection_owners.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <utility>

#include "platform/os/fd.h"
#include "platform/os/procfs.h"

namespace bookstore::platform {

uint64_t loopback_socket_inode(uint16_t from, uint16_t to) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_family = AF_INET;  // also finds gRPC's IPv6 sockets with mapped addresses
  request.body.sdiag_protocol = IPPROTO_TCP;
  request.body.id = {.idiag_sport = htons(from),
                     .idiag_dport = htons(to),
                     .idiag_src = {htonl(INADDR_LOOPBACK)},
                     .idiag_dst = {htonl(INADDR_LOOPBACK)},
                     .idiag_if = 0,
                     .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}};
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } response{};
  const Fd kernel(socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  // The kernel queues its response before send() returns.
  if (kernel.get() < 0 || send(kernel.get(), &request, sizeof request, 0) < 0 ||
      recv(kernel.get(), &response, sizeof response, MSG_DONTWAIT) < 0)
    return 0;
  return response.header.nlmsg_type == SOCK_DIAG_BY_FAMILY ? response.body.idiag_inode : 0;
}

ConnectionOwners::ConnectionOwners(std::function<std::vector<Process>()> candidates)
    : candidates_(std::move(candidates)) {}

std::string ConnectionOwners::find(uint16_t from, uint16_t to) {
  const uint64_t refreshes_before = refreshes_started_;
  const std::lock_guard lock(mutex_);
  const uint64_t inode = loopback_socket_inode(from, to);
  if (inode == 0) return "";
  // A refresh that started during this call has seen the socket if a candidate has it.
  if (!names_by_inode_.contains(inode) && refreshes_started_ == refreshes_before) {
    ++refreshes_started_;
    names_by_inode_.clear();
    for (const Process& process : candidates_())
      for (const uint64_t owned : socket_inodes_of(process.pid))
        names_by_inode_[owned] = process.name;
  }
  const auto found = names_by_inode_.find(inode);
  return found == names_by_inode_.end() ? "" : found->second;
}

}  // namespace bookstore::platform
