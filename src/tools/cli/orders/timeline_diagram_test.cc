#include "cli/orders/timeline_diagram.h"

#include <gtest/gtest.h>

#include "causality/timeline.h"

namespace bookstore::cli {
namespace {

TEST(TimelineDiagram, DrawsArrowsForRequestAndResponse) {
  causality::History door("orchestrator-1"), fraud("fraud");
  door.local("received");
  fraud.receive("recv Init", door.send("send Init"));
  door.receive("recv Init reply", fraud.send("send Init reply"));
  std::vector<causality::Event> events = door.events();
  for (auto& event : fraud.events()) events.push_back(std::move(event));
  EXPECT_EQ(draw_space_time(causality::make_timeline(events).events, false),
            "orchestrator-1\n"
            "│   fraud\n"
            "●   │  orchestrator-1: received\n"
            "●   │  orchestrator-1: send Init\n"
            "├──▶●  fraud: recv Init\n"
            "│   ●  fraud: send Init reply\n"
            "●◀──┤  orchestrator-1: recv Init reply\n");
}

TEST(TimelineDiagram, ArrowCrossesIntermediateColumns) {
  causality::History a("a"), b("b"), c("c");
  const auto clock = a.send("send");
  b.local("step");
  c.receive("recv", clock);
  EXPECT_EQ(draw_space_time({a.events()[0], b.events()[0], c.events()[0]}, false),
            "a\n│   b\n│   │   c\n"
            "●   │   │  a: send\n│   ●   │  b: step\n├───┼──▶●  c: recv\n");
}

}  // namespace
}  // namespace bookstore::cli
