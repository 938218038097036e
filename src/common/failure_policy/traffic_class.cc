#include "failure_policy/traffic_class.h"

namespace bookstore::failure_policy {

std::string_view to_text(TrafficClass traffic_class) {
  switch (traffic_class) {
    case TrafficClass::kCheckout:
      return "checkout";
    case TrafficClass::kExecution:
      return "execution";
    case TrafficClass::kBrowse:
      return "browse";
    case TrafficClass::kBackground:
      return "background";
    case TrafficClass::kConsensus:
      return "consensus";
  }
  return "";
}

}  // namespace bookstore::failure_policy
