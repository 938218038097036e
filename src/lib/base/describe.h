#pragma once

#include <boost/describe/class.hpp>
#include <boost/describe/members.hpp>
#include <string_view>
#include <type_traits>

// Iteration over the fields of a struct, for code that converts records to or from another format.
// List the fields once, in the struct's own namespace:
//   BOOST_DESCRIBE_STRUCT(Sample, (), (name, taken_at_ms))
namespace bookstore::base {

template <class T>
concept Described = boost::describe::has_describe_members<std::remove_const_t<T>>::value;

// Calls `visit(std::string_view name, auto& field)` for each described field, in the listed order.
template <Described T, class Visit>
void for_each_field(T& record, Visit visit) {
  using Members =
      boost::describe::describe_members<std::remove_const_t<T>, boost::describe::mod_public>;
  const auto visit_all = [&]<template <class...> class List, class... Member>(List<Member...>) {
    (visit(std::string_view(Member::name), record.*Member::pointer), ...);
  };
  visit_all(Members());
}

}  // namespace bookstore::base
