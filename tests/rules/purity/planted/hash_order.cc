#include <string>
#include <unordered_map>

// The order of the two names depends on the hash function of the library.
std::string PlantedHashOrder(const std::string& left, const std::string& right) {
  std::unordered_map<std::string, int> names;
  names[left] = 1;
  names[right] = 2;
  return names.begin()->first;
}
