#include "cli/orders/timeline_diagram.h"

#include <gtest/gtest.h>

#include "causality/timeline.h"

namespace bookstore::cli {
namespace {

TEST(TimelineDiagram, DrawsArrowsForRequestAndResponse) {
  causality::History orchestrator("orchestrator-1"), fraud("fraud");
  orchestrator.local("received");
  fraud.receive("recv Init", orchestrator.send("send Init"));
  orchestrator.receive("recv Init reply", fraud.send("send Init reply"));
  std::vector<causality::Event> events = orchestrator.events();
  for (auto& event : fraud.events()) events.push_back(std::move(event));
  EXPECT_EQ(draw_timeline_diagram(causality::make_timeline(events).events, false),
            "orchestrator-1: receives and validates the order\n"
            "│   fraud: scores the fraud risk\n"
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
  EXPECT_EQ(draw_timeline_diagram({a.events()[0], b.events()[0], c.events()[0]}, false),
            "a\n│   b\n│   │   c\n"
            "●   │   │  a: send\n│   ●   │  b: step\n├───┼──▶●  c: recv\n");
}

}  // namespace
}  // namespace bookstore::cli
